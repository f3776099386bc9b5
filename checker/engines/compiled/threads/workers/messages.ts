// What a search and its workers say to each other, beside what lies on the board.

import type { SpecStamp } from "../../../../loader/digest/spec-stamp.ts";
import type { InstanceLocator } from "../../../../loader/whereabouts.ts";
import type { JoinRequest } from "../crew.ts";
import type { SerializedMemory } from "./sent-memory.ts";

/** What a worker is to build. */
export interface WorkerTask {
  readonly where: InstanceLocator;
  readonly properties: readonly string[] | undefined;
  readonly symmetry: boolean | undefined;
  readonly stamp?: SpecStamp | undefined;
  readonly thread: number;
  /** Milliseconds that a duty may take. */
  readonly patience: number;
}

/** An error's class is lost on its way: whether it is the spec's is said beside it. */
export interface SerializedError {
  readonly message: string;
  readonly isOfSpec: boolean;
}

export type FromWorker =
  | { readonly kind: "built"; readonly fingerprint: string }
  | { readonly kind: "unbuilt"; readonly message: string }
  | { readonly kind: "rehearsed"; readonly numbers: readonly number[] }
  | { readonly kind: "sampled"; readonly names: readonly string[] }
  | { readonly kind: "stuck" }
  | { readonly kind: "mishap"; readonly state: number; readonly error: SerializedError };

export type ToWorker =
  | {
      readonly kind: "join";
      readonly invitation: Omit<JoinRequest, "memory">;
      readonly memory: SerializedMemory;
    }
  | { readonly kind: "memory"; readonly memory: SerializedMemory };
