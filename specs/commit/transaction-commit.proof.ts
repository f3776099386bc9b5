/**
 * Why transaction-commit.ts keeps its properties, for any number of resource managers. One commits only when all have prepared
 * and none has aborted, and aborts only while none has committed. The guards say so directly, so the proof needs no lemmas.
 * Run it with `quorate prove transaction-commit`.
 */
import type { AnySpec, Instance } from "../language/index.ts";
import { two } from "./transaction-commit.instances.ts";

export const proofs: readonly Instance<AnySpec>[] = [two];
