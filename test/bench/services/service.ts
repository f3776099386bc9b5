// The interface through which the benchmark drives Quorate's services and etcd.
import type { Process } from "../../impl/processes/processes.ts";

/** Operations go through these keys in turn. */
export const KEYS = 9_999;
export const VALUE = "v".repeat(100);

export interface Load {
  readonly operation: "put" | "get";
  readonly inFlight: number;
  readonly seconds: number;
  /** The indexes of the nodes that get requests. A key always goes to the same node. */
  readonly at: readonly number[];
}

export interface Timings {
  /** Milliseconds of each operation that succeeded. */
  readonly times: readonly number[];
  readonly failed: number;
  readonly seconds: number;
}

export interface Service {
  readonly processes: readonly Process[];
  leader(): Promise<number | undefined>;
  /** Calls of fdatasync so far, over all nodes. */
  syncs(): Promise<number>;
  runLoad(load: Load): Promise<Timings>;
  stop(): Promise<void>;
}

export const sum = (numbers: readonly number[]): number =>
  numbers.reduce((left, right) => left + right, 0);
