// The store inside a program: a node of its own, or a client of nodes elsewhere. Both are asked alike.
import { type ClientOptions, connect } from "../../kit/client.ts";
import { type CommonStartOptions, start } from "../../kit/start.ts";
import { withStateView } from "../../kit/state-view.ts";
import type { RunningNode } from "../../runtime/server/start-node.ts";
import { type Limits, limitsForText } from "../../runtime/tcp/limits.ts";
import type { QuorumStoreConfig, QuorumStoreOptions } from "./config.ts";
import type { QuorumStore } from "./protocol.ts";
import type { Command, Result } from "./schema.ts";
import { flattenState } from "./state.ts";
import { store } from "./store.ts";
import { wire } from "./validation.ts";

type CommandFields<T extends Command["type"]> = Omit<Extract<Command, { type: T }>, "type">;
type Answer<T extends Result["type"]> = Promise<
  Extract<Result, { type: T | "unavailable" | "refused" }>
>;

/** Each rejects with `RequestFailed` when there is no answer; its `outcome` says whether the change may have happened. */
export interface Store {
  readonly get: (asked: CommandFields<"get">) => Answer<"value">;
  readonly put: (asked: CommandFields<"put">) => Answer<"written" | "unknown">;
  readonly delete: (asked: CommandFields<"delete">) => Answer<"written" | "unknown">;
  /** Changes the value only if it is `expected`; null stands for no value. */
  readonly cas: (asked: CommandFields<"cas">) => Answer<"written" | "different" | "unknown">;
  /** Keys in order, 100 unless `most` says how many. */
  readonly list: (asked?: CommandFields<"list">) => Answer<"keys">;
  readonly close: () => Promise<void>;
}

export interface StoreOptions extends CommonStartOptions {
  /** Quorums, limits and times. What is left out has its default: majorities, and linearizable. */
  readonly config?: Omit<QuorumStoreOptions, "nodes">;
}

export interface StartedStore extends Store {
  /** The node itself: its address, its state, and when it ends. */
  readonly node: RunningNode<QuorumStore>;
}

/** A node of this program, which is asked without a connection. Rejects with a `LogError`, or the system's error, when it cannot start. */
export const startStore = async (options: StoreOptions): Promise<StartedStore> => {
  const { node } = await start(store, options as CommonStartOptions);
  return {
    ...createStoreClient((command) => node.request(command, options.timeoutMs), node.stop),
    node: withStateView(node, flattenState),
  };
};

/** A client of a running store. */
export const connectStore = (options: ClientOptions): Store => {
  const client = connect(store, options);
  return createStoreClient((command) => client[command.type](command as never), client.close);
};

const createStoreClient = (
  request: (command: Command) => Promise<Result>,
  close: () => Promise<void>,
): Store => ({ ...wire.calls(request), close }) as Store;

/** So that the longest values fit into a request: a change that depends on the value names two. */
export const getRequestLimits = ({ limits }: QuorumStoreConfig): Partial<Limits> =>
  limitsForText(2 * limits.value);
