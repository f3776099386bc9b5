export * from "../commit/paxos-commit.ts";
export * from "../commit/paxos-commit-faults.ts";
