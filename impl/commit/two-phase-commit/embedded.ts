// Coordinator and stores inside a program, and clients of those elsewhere. All are asked alike; which node can answer its role decides.

import { type ClientOptions, connect } from "../../kit/client.ts";
import { buildNodeOptions, type CommonStartOptions, resolveStartOptions } from "../../kit/start.ts";
import { withStateView } from "../../kit/state-view.ts";
import type { NodeId } from "../../runtime/core.ts";
import { type FixedSettings, withSettings } from "../../runtime/server/settings.ts";
import { type NodeOptions, type RunningNode, startNode } from "../../runtime/server/start-node.ts";
import { commit, replaceableCoordinator, replaceableStore } from "./commit.ts";
import { type CommitConfig, type CommitOptions, commitConfig } from "./config.ts";
import type { KitTwoPhaseCommit, TwoPhaseCommit } from "./node.ts";
import {
  createResourceAdapter,
  type ResourceManager,
  recoverPrepared,
} from "./resource-manager.ts";
import type { Command, Result } from "./schema.ts";
import { wire } from "./schema.ts";
import { flattenState } from "./state.ts";
import { createStoreReplacementRecord } from "./store-replacement.ts";

type CommandFields<T extends Command["type"]> = Omit<Extract<Command, { type: T }>, "type">;
type CommandReply<T extends Result["type"]> = Promise<
  Extract<Result, { type: T | "unavailable" | "refused" }>
>;

/** Each rejects with `RequestFailed` when there is no answer. Asked again, with the same `id`, none does anything twice. */
export interface Transactions {
  /** At the coordinator. */
  readonly transfer: (
    asked: Omit<CommandFields<"transfer">, "work">,
  ) => CommandReply<"committed" | "aborted">;
  /** A transfer, and work of resource managers: all of it happens, or nothing. At the coordinator. */
  readonly transaction: (
    asked: CommandFields<"transaction">,
  ) => CommandReply<"committed" | "aborted">;
  /** At a store. */
  readonly open: (asked: CommandFields<"open">) => CommandReply<"opened">;
  /** At a store. */
  readonly balance: (asked: CommandFields<"balance">) => CommandReply<"balance" | "locked">;
  /** At a coordinator that replaces a lost one: the transactions whose outcome no store knows, and how new ids must begin. */
  readonly inDoubt: () => CommandReply<"inDoubt">;
  /** Gives one of them its outcome: commit if its client was told `committed`, or else abort. */
  readonly resolve: (asked: CommandFields<"resolve">) => CommandReply<"resolved">;
  readonly close: () => Promise<void>;
}

export interface CommitNodeOptions extends Omit<CommonStartOptions, "replace"> {
  readonly peers: NonNullable<CommonStartOptions["peers"]>;
  /** For a node whose disk was lost, on a folder without a log. A store starts without accounts, a coordinator without ids. */
  readonly replace?: boolean;
  /** Which of `peers` coordinates. All others are stores. */
  readonly coordinator: NodeId;
  /** Takes part in transactions with data of its own, for a store. */
  readonly resource?: ResourceManager;
  /** The same for all nodes. What is left out has its default. */
  readonly config?: Omit<CommitOptions, "coordinator" | "participants">;
}

export interface StartedCommitNode extends Transactions {
  /** The node itself: its address, its state, and when it ends. */
  readonly node: RunningNode<TwoPhaseCommit>;
}

/** What all starts of a node have in common. */
export const commitSettings = ({ coordinator, presumed }: CommitConfig): FixedSettings => ({
  "--coordinator": {
    value: coordinator,
    why: "Transactions that are not decided would be asked for elsewhere.",
  },
  "--presumed": {
    value: presumed,
    why: "What was decided and forgotten would be presumed to be otherwise.",
  },
});

/** Rejects with a `LogError`, or the system's error, when the node cannot start, or with what `resource.recover` threw. */
export const startCommitNode = async (options: CommitNodeOptions): Promise<StartedCommitNode> => {
  const { coordinator, resource: manager, log = () => undefined, timeoutMs } = options;
  const place = resolveStartOptions(options);
  const participants = Object.keys(place.peers).filter((node) => node !== coordinator);
  const config = commitConfig({ ...options.config, coordinator, participants });
  const usual = buildNodeOptions(
    place.self === coordinator ? replaceableCoordinator : replaceableStore,
    {
      ...place,
      config,
    },
  ) as unknown as NodeOptions<KitTwoPhaseCommit>;
  const started = (all: NodeOptions<KitTwoPhaseCommit>) =>
    withSettings(
      place.data,
      commitSettings(config),
      () => startNode(all),
      (node) => node.stop(),
    );
  if (manager === undefined) {
    const node = await started(usual);
    return {
      ...createCalls((command) => node.request(command, timeoutMs), node.stop),
      node: withStateView(node, flattenState),
    };
  }
  if (place.self === coordinator)
    throw new RangeError("resource: the coordinator holds no data; give it to one of the stores");
  if (config.presumed === "commit")
    throw new RangeError(
      'presumed: with "commit" nobody waits until a resource manager has committed; take "abort" or "nothing"',
    );
  const resource = createResourceAdapter(manager, coordinator, log);
  const { between } = resource;
  // Also without `replace`: an earlier start with it may have ended before it wrote its first record.
  const held = await recoverPrepared(manager);
  const core = {
    ...resource.core,
    replacing: (at: number) => createStoreReplacementRecord(at, held),
  };
  let failure: Error | undefined;
  const onEvent: typeof place.onEvent = (event) => {
    if (event.kind === "failed") failure = event.error;
    resource.event(event as Parameters<typeof resource.event>[0]);
    place.onEvent(event);
  };
  const node = await started({ ...usual, core, between, onEvent });
  const close = async (): Promise<void> => {
    await resource.end();
    await node.stop();
  };
  try {
    // An older copy of the folder would abort work that the store has voted for since.
    if (failure !== undefined) throw failure;
    await resource.begin(node.state);
  } catch (error) {
    await close();
    throw error;
  }
  return {
    ...createCalls((command) => node.request(command, timeoutMs), close),
    node: withStateView(node, flattenState),
  };
};

export const connectCommit = (options: ClientOptions): Transactions => {
  const client = connect(commit, options);
  return createCalls((command) => client[command.type](command as never), client.close);
};

const createCalls = (
  request: (command: Command) => Promise<Result>,
  close: () => Promise<void>,
): Transactions => ({ ...wire.calls(request), close }) as Transactions;
