// Compares every reply of the database's nodes with the models of its groups.
import type { Mismatch } from "../../../../specs/language/index.ts";
import { compareAsJson } from "../../../kit/conformance/reference-machine.mapping.ts";
import { requestKey } from "../../../kit/log/sessions.ts";
import type { RequestId } from "../../../kit/protocol.ts";
import type { Tagged } from "../../../kit/schema.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { lockManager, type Wait } from "../../../transactions/two-phase-locking/lock-manager.ts";
import { directoryModel } from "./directory-model.mapping.ts";
import type { GroupLog } from "./group-log.mapping.ts";
import { type ShardCommand, shardModel } from "./shard-model.mapping.ts";

const READS = [...directoryModel.reads, ...shardModel.reads];

interface GroupRequest {
  readonly group: GroupLog;
  readonly command: Tagged;
  /** The number of entries that the group had committed when the request first reached a node. */
  readonly firstIndex: number;
}

export class ReplyCheck {
  readonly #shards: readonly GroupLog[];
  readonly #requests = new Map<string, GroupRequest>();

  constructor(shards: readonly GroupLog[]) {
    this.#shards = shards;
  }

  recordRequest(request: RequestId, group: GroupLog, command: Tagged): void {
    if (this.#requests.has(requestKey(request))) return;
    this.#requests.set(requestKey(request), { group, command, firstIndex: group.length });
    group.numbers.recordRequest({ ...request, command });
  }

  /** The simulator ends a run in which a node answers a request that nobody has made. */
  getRequest(request: RequestId): GroupRequest {
    return this.#requests.get(requestKey(request)) as GroupRequest;
  }

  /** `getOldIndex` returns the node's commit index in a group before the step. */
  compare(
    node: NodeId,
    request: RequestId,
    answer: Tagged,
    getOldIndex: (group: GroupLog) => number,
  ): Mismatch[] {
    const { group, command, firstIndex } = this.getRequest(request);
    const field = `answer(${node} -> ${request.session} ${request.seq}, ${command.type} at ${group.name})`;
    const result = normalizeResult(answer);
    if (!READS.includes(command.type)) return group.reference.compareResult(field, request, result);
    if (command.type === "wait" && result.type === "deadlock")
      return this.#compareDeadlock(field, node, command as ShardCommand);
    // A node answers a `wait` from its own replica, which may lag. All other reads are linearizable.
    const [first, last] =
      command.type === "wait"
        ? [getOldIndex(group), group.getCommitIndex(node)]
        : [firstIndex, group.length];
    const compareAt = (index: number) =>
      compareAsJson(field, result, group.reference.read(command, index));
    for (let index = first; index < last; index++) if (compareAt(index).length === 0) return [];
    return compareAt(last);
  }

  /** A victim must be the youngest transaction of a cycle in the node's own replicas. */
  #compareDeadlock(field: string, node: NodeId, { transaction }: ShardCommand): Mismatch[] {
    const graph = this.#shards.flatMap((group) => {
      const result = group.reference.read({ type: "waits" }, group.getCommitIndex(node));
      return (result as Tagged & { readonly waits: Wait[] }).waits;
    });
    const amongOlder = graph.filter(({ to }) => to <= transaction);
    return lockManager.deadlockOf(amongOlder, transaction).length > 0
      ? []
      : [{ field, implementation: "deadlock", spec: { waits: graph } }];
  }
}

/**
 * Removes what the models leave open: log positions, wording, the order of blockers, and the span
 * that the first of them blocks.
 */
const normalizeResult = (result: Tagged): Tagged => {
  const {
    $position: _position,
    why: _why,
    span: _span,
    ...rest
  } = result as Tagged & Record<string, unknown>;
  return (Array.isArray(rest.for) ? { ...rest, for: rest.for.toSorted() } : rest) as Tagged;
};
