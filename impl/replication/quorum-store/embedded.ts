// The quorum store's API for programs: run a node in this process, or connect to remote nodes.

import { type ClientOptions, openRequests } from "../../kit/client.ts";
import { createNodeHandle, type NodeHandle } from "../../kit/node-handle.ts";
import { type CommonStartOptions, start } from "../../kit/start.ts";
import { START_OPTION_NAMES } from "../../kit/start-options.ts";
import type { RunningNode } from "../../runtime/server/running-node.ts";
import { rejectUnknownOptions } from "../../runtime/unknown-options.ts";
import { type QuorumStoreOptions, quorumStoreConfig } from "./config.ts";
import type { KitQuorumStore } from "./protocol.ts";
import type { Command, Result } from "./schema.ts";
import { warnAfterSmallWrites } from "./small-write-warning.ts";
import { store } from "./store.ts";
import { wire } from "./validation.ts";

type CommandFields<T extends Command["type"]> = Omit<Extract<Command, { type: T }>, "type">;
type Answer<T extends Result["type"]> = Promise<Extract<Result, { type: T | "unavailable" }>>;

/**
 * A client of a quorum store. A call rejects with `RequestFailed` if it is refused or no answer
 * arrives. The error's `outcome` says whether the change may have happened.
 */
export interface Store {
  /** Reads a key. The value is null if the key does not exist. */
  readonly get: (request: CommandFields<"get">) => Answer<"value">;
  /** Writes a key. */
  readonly put: (request: CommandFields<"put">) => Answer<"written" | "unknown">;
  /** Deletes a key. */
  readonly delete: (request: CommandFields<"delete">) => Answer<"written" | "unknown">;
  /**
   * Changes the value only if it equals `expected`. Null means no value. If a write of the key
   * returned `minRead`, pass that as `r`, or the `cas` may miss that write and erase it.
   */
  readonly cas: (request: CommandFields<"cas">) => Answer<"written" | "different" | "unknown">;
  /** Lists all keys in order. With `most`, it stops there, and `more` says whether others follow. */
  readonly list: (request?: CommandFields<"list">) => Answer<"keys">;
  /** Closes the connection, or stops the node if it runs in this process. */
  readonly close: () => Promise<void>;
}

/** Options of `startStore`. */
export interface StoreOptions extends CommonStartOptions {
  /** Quorums, limits and timeouts. The defaults are majority quorums and linearizable reads. */
  readonly config?: Omit<QuorumStoreOptions, "nodes">;
}

/** A store whose node runs in this process. */
export interface StartedStore extends Store, NodeHandle<KitQuorumStore> {}

/**
 * Starts a node in this process. Requests to it need no connection. Rejects with a `LogError` or a
 * system error if the node cannot start.
 */
export const startStore = async (options: StoreOptions): Promise<StartedStore> => {
  const configNames = Object.keys(quorumStoreConfig({ nodes: ["a"] }));
  rejectUnknownOptions(options, START_OPTION_NAMES, { configNames });
  const { node } = await start(store, options as CommonStartOptions);
  return {
    ...createStoreClient((command) => node.request(command, options.timeoutMs), node.stop),
    ...createNodeHandle(node as RunningNode<KitQuorumStore>),
  };
};

/** Connects to the nodes of a running store. */
export const connectStore = (options: ClientOptions): Store => {
  const { request, close } = openRequests(store, options);
  return createStoreClient(request as (command: Command) => Promise<Result>, close);
};

const createStoreClient = (
  request: (command: Command) => Promise<Result>,
  close: () => Promise<void>,
): Store => ({ ...warnAfterSmallWrites(wire.calls(request)), close }) as Store;
