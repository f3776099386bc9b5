// Compares a simulated database with what it promises, in three layers:
//
// 1. Each group's committed log runs on a model (directory-model.mapping.ts and
//    shard-model.mapping.ts), with which every replica (group-log.mapping.ts) and every reply
//    (replies.mapping.ts) is compared.
// 2. Each transaction follows its own copy of specs/commit/transaction-commit.ts
//    (transaction.mapping.ts).
// 3. Reads and commits are checked for isolation (isolation.mapping.ts).
//
// database-plan.mapping.ts has the runs, and clients.mapping.ts their requests.
import type { IncrementalMapping, Mismatch } from "../../../../specs/language/index.ts";
import type { RaftState } from "../../../consensus/raft/state.ts";
import {
  compareAsJson,
  type MachineModel,
} from "../../../kit/conformance/reference-machine.mapping.ts";
import { listAlarms } from "../../../kit/conformance/supervised-steps.mapping.ts";
import { getActingNode } from "../../../kit/conformance/write-queue.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Groups } from "../../../kit/groups.ts";
import type { RequestId } from "../../../kit/protocol.ts";
import type { Schema, Tagged } from "../../../kit/schema.ts";
import { actionsByNode, type Cluster, type ClusterEvent } from "../../../runtime/cluster.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { isNoAnswer } from "../../../runtime/no-answer.ts";
import type { HasDependencies } from "../dependencies.ts";
import type { Shard } from "../shard-tables.ts";
import { directoryModel } from "./directory-model.mapping.ts";
import { GroupLog } from "./group-log.mapping.ts";
import { type FoundRows, IsolationCheck } from "./isolation.mapping.ts";
import { ReplyCheck } from "./replies.mapping.ts";
import {
  createShardState,
  type ShardCommand,
  type ShardModelState,
  shardModel,
  viewShard,
} from "./shard-model.mapping.ts";
import {
  type CommitAction,
  type commitInstance,
  FollowedTransaction,
  MANAGER_NAMES,
} from "./transaction.mapping.ts";

type GroupStates = Groups<"directory" | "shard", RaftState>;
export type DatabaseTypes = RuntimeTypes<Schema, GroupStates>;
type DatabaseCluster = Cluster<DatabaseTypes>;
type Step = ClusterEvent<DatabaseTypes>;

/** A command for one group, as a client sends it. */
export type GroupCommand = {
  readonly type: "directory" | "shard";
  readonly of: number;
  readonly command: Tagged;
};

/** A leader tells the client's node that a `wait` is over. */
interface Wake {
  readonly type: "Wake";
  readonly request: RequestId;
  readonly result: string;
}

/** The subject that reports the first and the third layer. All other subjects are transactions. */
const REPLIES = "replies and replicas";

/** The results of comparing one step. */
interface Findings {
  readonly mismatches: Mismatch[];
  /** The spec's actions, by transaction. */
  readonly actions: Map<string, CommitAction[]>;
  /** The acting node's replicas of the shards in which the step has committed entries. */
  readonly advancedShards: Map<number, Shard>;
}

const createFindings = (): Findings => ({
  mismatches: [],
  actions: new Map(),
  advancedShards: new Map(),
});

/** Follows one run. Call `follow` for each step, and then the mappings of all subjects so far. */
export class DatabaseRun {
  readonly isolation: IsolationCheck;
  readonly #directory: GroupLog;
  readonly #shards: readonly GroupLog[];
  readonly #replies: ReplyCheck;
  readonly #transactions = new Map<string, FollowedTransaction>();
  #findings = createFindings();

  constructor(shardCount: number, keys: readonly string[]) {
    this.isolation = new IsolationCheck(keys);
    const view = (shard: Shard) => viewShard(shard, keys);
    const viewDirectory = ({ after: _, ...state }: HasDependencies) => state;
    this.#directory = new GroupLog("directory", directoryModel, viewDirectory);
    this.#shards = Array.from(
      { length: shardCount },
      (_, shard) => new GroupLog(`shard[${shard}]`, this.#observeWrites(shard, keys), view),
    );
    this.#replies = new ReplyCheck(this.#shards);
  }

  /** Returns the subjects that the step concerns. */
  follow(step: Step, after: DatabaseCluster): string[] {
    this.#findings = createFindings();
    if (step.action === "request")
      this.#recordRequest(step.args, step.args.command as GroupCommand);
    const node = getActingNode(step);
    this.#report(listAlarms(node, step.effects));
    const state = node === undefined ? undefined : after.nodes[node].core?.state;
    if (node !== undefined && state !== undefined) {
      const groups = [this.#directory, ...this.#shards];
      const oldIndexes = new Map(groups.map((group) => [group, group.getCommitIndex(node)]));
      this.#followReplicas(node, state);
      this.#compareAnswers(node, step, (group) => oldIndexes.get(group) ?? 0);
    }
    return [REPLIES, ...this.#findings.actions.keys()];
  }

  /** Returns the spec's actions that a subject takes in the last step. */
  listActions(subject: string): readonly CommitAction[] {
    return this.#findings.actions.get(subject) ?? [];
  }

  /** Compares a subject with its copy of the spec after the last step. */
  compare(subject: string, spec: Parameters<FollowedTransaction["compare"]>[0]): Mismatch[] {
    const { mismatches, actions, advancedShards } = this.#findings;
    if (subject === REPLIES) return mismatches;
    if (!actions.has(subject)) return [];
    const transaction = this.#getTransaction(subject);
    return [...advancedShards].flatMap(([shard, state]) => [
      ...transaction.compare(spec, shard, state),
    ]);
  }

  #report(mismatches: readonly Mismatch[]): void {
    this.#findings.mismatches.push(...mismatches);
  }

  #getTransaction(name: string): FollowedTransaction {
    const transaction = this.#transactions.get(name) ?? new FollowedTransaction(name);
    this.#transactions.set(name, transaction);
    return transaction;
  }

  #recordRequest(request: RequestId, { type, of, command }: GroupCommand): void {
    const group = type === "directory" ? this.#directory : this.#shards[of];
    this.#replies.recordRequest(request, group, command);
    if (command.type !== "prepare") return;
    const prepare = command as ShardCommand;
    this.#getTransaction(prepare.transaction).recordPrepareRequest(of, prepare);
  }

  #followReplicas(node: NodeId, state: GroupStates): void {
    this.#report(this.#directory.followReplica(node, state.directory[0]));
    for (const [shard, group] of this.#shards.entries()) {
      const { length } = group;
      this.#report(group.followReplica(node, state.shard[shard]));
      if (group.length > length)
        this.#findings.advancedShards.set(shard, state.shard[shard].machine as Shard);
    }
  }

  /** Returns the model of a shard, which passes each write of a transaction to `#followWrite`. */
  #observeWrites(shard: number, keys: readonly string[]): MachineModel {
    const apply = (state: ShardModelState, command: ShardCommand): unknown => {
      const result = shardModel.apply[command.type](state, command) as Tagged;
      if (!shardModel.reads.includes(command.type) && "transaction" in command)
        this.#followWrite(shard, state, command, result);
      return result;
    };
    const types = Object.keys(shardModel.apply);
    return {
      ...shardModel,
      initial: () => createShardState(keys),
      apply: Object.fromEntries(types.map((type) => [type, apply])),
    };
  }

  #followWrite(shard: number, state: ShardModelState, command: ShardCommand, result: Tagged): void {
    const transaction = this.#getTransaction(command.transaction);
    const { name, writes, snapshot, isCommitted: wasCommitted } = transaction;
    const actions = transaction.mapCommand(shard, state, command, result.type);
    if (actions.length > 0)
      this.#findings.actions.set(name, [...this.listActions(name), ...actions]);
    if (result.type === "found")
      this.#report(this.isolation.checkLockedRead(name, toFoundRows(command, result)));
    if (transaction.isCommitted && !wasCommitted) {
      const { at } = command.commits ?? command;
      this.#report(this.isolation.checkCommit({ name, at, writes }, snapshot));
    }
  }

  #compareAnswers(node: NodeId, step: Step, getOldIndex: (group: GroupLog) => number): void {
    const received = step.action === "deliver" ? toWake(step.args.message) : undefined;
    for (const effect of step.effects) {
      const wake = effect.kind === "send" ? toWake(effect.message) : undefined;
      if (wake)
        this.#report(this.#replies.compare(node, wake.request, { type: wake.result }, getOldIndex));
      // Giving up on a request promises nothing.
      if (effect.kind !== "reply" || isNoAnswer(effect.result)) continue;
      const { result = effect.result } = effect.result as { readonly result?: Tagged };
      this.#report(
        received
          ? compareAsJson(`answer(${node}, passed on)`, result, { type: received.result })
          : this.#replies.compare(node, effect, result, getOldIndex),
      );
      const command = this.#replies.getRequest(effect).command as ShardCommand;
      if (command.type === "read" && command.snapshot !== null && result.type === "found")
        this.#report(
          this.isolation.checkSnapshotRead(command.snapshot, toFoundRows(command, result)),
        );
    }
  }
}

const toWake = (message: Tagged): Wake | undefined =>
  message.type === "Wake" ? (message as Wake) : undefined;

const toFoundRows = ({ from }: ShardCommand, result: Tagged): FoundRows => ({
  ...(result as Tagged & Omit<FoundRows, "from">),
  from,
});

/** Creates the mapping of one subject. `getRun` returns the run that a state belongs to. */
export const createDatabaseMapping = (
  subject: string,
  getRun: (cluster: DatabaseCluster) => DatabaseRun,
): IncrementalMapping<typeof commitInstance.spec, DatabaseCluster, Step> => ({
  names: () => MANAGER_NAMES,
  actions: actionsByNode((_node, _before: DatabaseCluster, after) => {
    const inOrder = getRun(after).listActions(subject);
    return inOrder.length === 0 ? "stutter" : { inOrder };
  }),
  compare: (spec, after) => getRun(after).compare(subject, spec),
});
