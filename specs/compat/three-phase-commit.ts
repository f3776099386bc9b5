export * from "../commit/three-phase-commit/non-blocking.ts";
export * from "../commit/three-phase-commit/three-phase-commit.ts";
