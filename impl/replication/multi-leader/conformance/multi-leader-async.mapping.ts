// Follows one key of multi-leader replication in
// specs/replication/multi-leader/multi-leader-async.ts.
//
// The actions come from a node's inputs: each write request, and each state that it receives. The
// spec keeps every state of a replica, by the number of writes in it. So messages and replies can be
// compared with the state in which they were made, although they leave later.
import type { Id, Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import type { multiLeaderAsync } from "../../../../specs/replication/multi-leader/multi-leader-async.ts";
import {
  compareDeeply,
  DeferredActions,
  formatRequest,
  RetryDetector,
} from "../../../kit/conformance/deferred-actions.mapping.ts";
import type {
  NodeStep,
  NodeStepMapping,
  SpecAction,
} from "../../../kit/conformance/node-steps.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { NodeId } from "../../../runtime/core.ts";
import type { Host } from "../../../runtime/host.ts";
import { getLeafPath } from "../../merkle-tree.ts";
import type { MultiLeaderState, multiLeader } from "../multi-leader.ts";

type Spec = ReturnType<typeof multiLeaderAsync>;
type SpecState = Read<Spec["state"]>;
type Action = SpecAction<Spec>;
type Types = RuntimeTypes<typeof multiLeader.schema, MultiLeaderState>;
type Step = NodeStep<Types>;
type KeyState = MultiLeaderState["keys"][string][string];
type Vector = KeyState["seen"];

const EMPTY_KEY: KeyState = { seen: {}, versions: [] };

const countWrites = (vector: Vector): number =>
  Object.values(vector).reduce((sum, count) => sum + count, 0);

/** `nodes` must be sorted. A write's `seen` must be empty, or come from a reply for this key. */
export class MultiLeaderAsyncMapping implements NodeStepMapping<Types, Spec> {
  private readonly replicaIds: readonly Id<"replica">[];
  private readonly nodes: readonly NodeId[];
  private readonly key: string;
  private readonly leaf: string;
  private readonly deferred = new DeferredActions<Types, Action>();
  private readonly retries = new RetryDetector<Types>();
  /** The value of each write, in the spec's order. A deletion has none. */
  private readonly values: (string | null)[] = [];
  /** For each request that is durable, the number of writes that its reply must include. */
  private readonly replyCounts = new Map<string, number>();
  /** A node that has replied with each vector, by its JSON. */
  private readonly sources = new Map<string, NodeId>();
  /** The nodes whose memory or spec state may have changed since they were last compared. */
  private readonly changed = new Set<NodeId>();

  constructor({ spec }: Instance<Spec>, nodes: readonly NodeId[], key: string) {
    this.replicaIds = spec.state.replica.keys.values;
    this.nodes = nodes;
    this.key = key;
    this.leaf = getLeafPath(key);
  }

  listActions(step: Step): readonly Action[] {
    const { node, event } = step;
    const isRetry = this.retries.observe(step);
    // A change of the key is the step's first record. Any others belong to a checkpoint.
    const records = this.getKeyState(step.after) === this.getKeyState(step.before) ? 0 : 1;
    if (event.action === "request" && event.args.command.key === this.key && !isRetry)
      this.deferred.add(step, records, () =>
        this.mapRequest(step, formatRequest(event.args), event.args.command),
      );
    if (event.action === "deliver") {
      const { from, message } = event.args;
      if (message.type === "Held" && message.key === this.key)
        this.deferred.add(step, records, () => [
          { action: "merge", args: this.toArguments(node, from, message.seen) },
        ]);
    }
    for (const { command, result } of step.replies)
      if (command.key === this.key && result.type === "values")
        this.sources.set(JSON.stringify(result.seen), node);
    const actions = this.deferred.release(step);
    if (actions.length > 0) this.changed.add(node);
    return actions;
  }

  private mapRequest(
    { node, before, after }: Step,
    request: string,
    command: Types["command"],
  ): Action[] {
    this.replyCounts.set(request, countWrites(this.getKeyState(after).seen));
    if (command.type === "get") return [];
    this.values.push(command.type === "put" ? command.value : null);
    const source = command.seen && this.sources.get(JSON.stringify(command.seen));
    const args = this.toArguments(
      node,
      source ?? node,
      command.seen ?? this.getKeyState(before).seen,
    );
    return [{ action: "write", args: { ...args, clock: command.now ?? 0 } }];
  }

  private toArguments(node: NodeId, source: NodeId, seen: Vector) {
    return {
      r: this.toReplica(node),
      from: this.toReplica(source),
      count: countWrites(seen),
    };
  }

  *compare(spec: SpecState, { node, before, after, sent, allReplies }: Step): Iterable<Mismatch> {
    const memory = this.getKeyState(after);
    if (memory !== this.getKeyState(before)) this.changed.add(node);
    // Memory is ahead of the spec while records are pending.
    if (after.up && after.disk.pending.length === 0 && this.changed.delete(node)) {
      const { count } = spec.replica[this.toReplica(node)];
      yield* compareDeeply(`memory[${node}]`, memory, this.buildKeyState(spec, node, count));
      yield* compareDeeply("durable writes", this.values.length, spec.written);
    }
    for (const { to, message } of sent) {
      if (message.type !== "Held" || message.key !== this.key) continue;
      const { seen, versions } = message;
      yield* compareDeeply(
        `message ${node} -> ${to}`,
        { seen, versions },
        this.buildKeyState(spec, node, countWrites(seen)),
      );
    }
    for (const reply of allReplies) {
      if (reply.command.key !== this.key) continue;
      const request = formatRequest(reply);
      yield* compareDeeply(
        `reply[${request}]`,
        reply.result,
        this.buildResult(spec, node, request),
      );
    }
  }

  private buildResult(spec: SpecState, node: NodeId, request: string): Types["result"] | string {
    const count = this.replyCounts.get(request);
    if (count === undefined) return "no reply yet";
    const { seen, versions } = this.buildKeyState(spec, node, count);
    return { type: "values", values: versions.flatMap(({ value }) => value ?? []), seen };
  }

  /** Translates the spec's state of a node with `writes` writes into a vector and versions. */
  private buildKeyState(spec: SpecState, owner: NodeId, writes: number): KeyState {
    const state = spec.replica[this.toReplica(owner)].states[writes];
    if (state === undefined) return EMPTY_KEY;
    const seen: Vector = {};
    const versions: KeyState["versions"][number][] = [];
    for (const node of this.nodes)
      for (const id of state.seen.filter(
        (write) => spec.write[write].by === this.toReplica(node),
      )) {
        seen[node] = (seen[node] ?? 0) + 1;
        if (state.versions.has(id))
          versions.push({
            node,
            count: seen[node],
            time: spec.write[id].time,
            value: this.values[id - 1],
          });
      }
    return { seen, versions };
  }

  private toReplica(node: NodeId): Id<"replica"> {
    return this.replicaIds[this.nodes.indexOf(node)];
  }

  private getKeyState({ core }: Host<Types>): KeyState {
    return core?.state.keys[this.leaf]?.[this.key] ?? EMPTY_KEY;
  }
}
