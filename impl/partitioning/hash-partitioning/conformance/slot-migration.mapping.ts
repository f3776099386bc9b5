// Follows one slot of the hash-partitioned store in
// specs/partitioning/hash-partitioning/slot-migration.ts.
//
// A change of the slot's status is an action, and so is each reply. A value of the spec stands for
// all rows of a key. They are computed here from the commands, without the store's own code.
import type { Id, Instance, Mismatch, Read } from "../../../../specs/language/index.ts";
import type { slotMigration } from "../../../../specs/partitioning/hash-partitioning/slot-migration.ts";
import { listOwnRecords } from "../../../kit/conformance/checkpoints.mapping.ts";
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
import { MAX_ROWS_PER_KEY, MAX_UNITS_PER_KEY } from "../hash-partitioning.ts";
import {
  getRows,
  getSlotStatus,
  type HashPartitioningState,
  type hashPartitioningSchema,
  type Row,
  type SlotStatus,
} from "../schema.ts";

type Spec = ReturnType<typeof slotMigration>;
type SpecState = Read<Spec["state"]>;
type Action = SpecAction<Spec>;
export type Types = RuntimeTypes<typeof hashPartitioningSchema, HashPartitioningState>;
type Step = NodeStep<Types>;
type RowCommand = Extract<Types["command"], { key: string }>;

/** The wording of a refusal is not compared. */
const REFUSED = { type: "refused", why: "" } as const;

/** Runs a command on the rows of its key, as a store on one node would. */
const execute = (rows: Row[], command: RowCommand): { rows: Row[]; result: Types["result"] } => {
  if (command.type === "list") {
    const { from, until, most } = command;
    const inRange = rows.filter(
      ({ sort }) => sort >= from && (until === undefined || sort < until),
    );
    return { rows, result: { type: "rows", rows: inRange.slice(0, most) } };
  }
  const { sort } = command;
  if (command.type === "get")
    return {
      rows,
      result: { type: "value", value: rows.find((row) => row.sort === sort)?.value ?? null },
    };
  const updated = rows.filter((row) => row.sort !== sort);
  if (command.type === "put") updated.push({ sort, value: command.value });
  const units = updated.map((row) => row.sort + row.value).join("").length;
  if (updated.length > MAX_ROWS_PER_KEY.value || units > MAX_UNITS_PER_KEY.value)
    return { rows, result: REFUSED };
  return { rows: updated.sort((a, b) => (a.sort < b.sort ? -1 : 1)), result: { type: "written" } };
};

export class SlotMigrationMapping implements NodeStepMapping<Types, Spec> {
  private readonly nodeIds: readonly Id<"node">[];
  private readonly keyIds: readonly Id<"key">[];
  private readonly nodes: readonly NodeId[];
  private readonly slot: number;
  private readonly keys: readonly string[];
  private readonly deferred = new DeferredActions<Types, Action>();
  private readonly retries = new RetryDetector<Types>();
  /** The rows that each value of the spec stands for, as JSON. */
  private readonly values = ["[]"];
  private readonly latestRows = new Map<string, Row[]>();
  /** The result that the spec allows for each request that is durable. */
  private readonly results = new Map<string, Types["result"]>();

  /** `nodes` starts with the slot's first owner. `keys` are the slot's keys that clients use. */
  constructor(
    { spec }: Instance<Spec>,
    nodes: readonly NodeId[],
    slot: number,
    keys: readonly string[],
  ) {
    this.nodeIds = spec.state.node.keys.values;
    this.keyIds = spec.state.node.values.fields.data.keys.values;
    this.nodes = nodes;
    this.slot = slot;
    this.keys = keys;
  }

  listActions(step: Step): readonly Action[] {
    const { node, event } = step;
    const isRetry = this.retries.observe(step);
    const records = listOwnRecords(event);
    for (const [i, { record }] of records.entries())
      if (record.type === "Place" && record.slot === this.slot)
        this.deferred.add(step, i + 1, () => this.mapStatusChange(step, record.place));
    if (event.action === "request" && this.concernsSlot(event.args.command) && !isRetry)
      for (const effect of event.effects)
        if (effect.kind === "reply")
          this.deferred.add(step, records.length, () =>
            this.mapReply(node, formatRequest(effect), event.args.command, effect.result),
          );
    return this.deferred.release(step);
  }

  private concernsSlot(command: Types["command"]): boolean {
    if (command.type === "table") return true;
    return command.type === "move" ? command.slot === this.slot : this.keys.includes(command.key);
  }

  private mapStatusChange({ node, event }: Step, { owner, move, transfer }: SlotStatus): Action[] {
    const n = this.toNode(node);
    if (event.action === "request" && event.args.command.type === "move")
      return [{ action: "offer", args: { n, to: this.toNode(event.args.command.to) } }];
    if (event.action !== "deliver") return [];
    const m = this.toMessage(node, event.args.message);
    if (m?.type === "Key")
      return [{ action: transfer === null ? "takeOver" : "storeKey", args: { n, m } }];
    // An Import also tells the node who the owner is.
    if (transfer === null)
      return [
        {
          action: "learnOwner",
          args: { n, m: { type: "Owner", move, owner: this.toNode(owner) } },
        },
      ];
    if (m?.type === "Import") return [{ action: "beginImport", args: { n, m } }];
    if (m?.type !== "Imported") return [];
    return [
      {
        action: "sendKey",
        args: { n, m, key: transfer.key === null ? null : this.toKey(transfer.key) },
      },
    ];
  }

  /** The guard of the action checks a redirection. Rows are checked when the reply leaves. */
  private mapReply(
    node: NodeId,
    request: string,
    command: Types["command"],
    result: Types["result"],
  ): Action[] {
    const n = this.toNode(node);
    const reportOwner = (owner: NodeId): Action[] => [
      { action: "reportOwner", args: { n, owner: this.toNode(owner) } },
    ];
    this.results.set(request, result);
    if (result.type === "moving") return [{ action: "postpone", args: { n } }];
    if (result.type === "moved") return reportOwner(result.to);
    if (command.type === "table" && result.type === "table")
      return reportOwner(result.owners[this.slot]);
    if (command.type === "move" && result.type === "arrived") return reportOwner(command.to);
    if (!("key" in command)) {
      // The spec allows no other result for these commands.
      this.results.delete(request);
      return [];
    }
    const key = this.toKey(command.key);
    if (result.type === "ask") return [{ action: "redirect", args: { n, key } }];

    const expected = execute(this.latestRows.get(command.key) ?? [], command);
    this.latestRows.set(command.key, expected.rows);
    this.results.set(request, expected.result);
    const args = {
      n,
      key,
      redirected: command.redirected ?? 0,
      value: this.toValue(expected.rows),
    };
    return [{ action: expected.result.type === "written" ? "write" : "read", args }];
  }

  *compare(spec: SpecState, { node, after, sent, allReplies }: Step): Iterable<Mismatch> {
    // Memory is ahead of the spec while records are pending.
    if (after.up && after.disk.pending.length === 0)
      yield* this.compareMemory(spec, node, after.core.state);
    for (const { to, message } of sent) {
      const m = this.toMessage(to, message);
      if (m !== undefined && !spec.messages.has(m))
        yield { field: `message ${node} -> ${to}`, implementation: message, spec: "not sent" };
    }
    for (const reply of allReplies) {
      const { command, result } = reply;
      if (!this.concernsSlot(command)) continue;
      const request = formatRequest(reply);
      const field = `reply[${request}]`;
      const actual = result.type === "refused" ? REFUSED : result;
      yield* compareDeeply(field, actual, this.results.get(request) ?? "not sent");
      if (result.type !== "ask" || !("key" in command)) continue;
      const [to, key] = [this.toNode(result.to), this.toKey(command.key)];
      if (!spec.messages.has({ type: "Ask", to, key, move: result.redirected }))
        yield { field, implementation: result, spec: "not sent" };
    }
  }

  private *compareMemory(
    spec: SpecState,
    node: NodeId,
    state: HashPartitioningState,
  ): Iterable<Mismatch> {
    const { owner, move, role, peer, count, inFlight, data } = spec.node[this.toNode(node)];
    const key = inFlight === null ? null : this.keys[this.keyIds.indexOf(inFlight)];
    yield* compareDeeply(`status[${node}]`, getSlotStatus(state, this.slot), {
      owner: this.fromNode(owner),
      move,
      transfer: peer === null ? null : { role, peer: this.fromNode(peer), count, key },
    });
    for (const key of this.keys) {
      const [rows, expected] = [getRows(state, key), this.values[data[this.toKey(key)]]];
      if (JSON.stringify(rows) !== expected)
        yield { field: `rows[${node}][${key}]`, implementation: rows, spec: JSON.parse(expected) };
    }
  }

  /** Noted has no counterpart, because it only stops an announcement from being repeated. */
  private toMessage(
    receiver: NodeId,
    message: Types["message"],
  ): Parameters<SpecState["messages"]["has"]>[0] | undefined {
    if (message.slot !== this.slot || message.type === "Noted") return undefined;
    const { type, move } = message;
    const to = this.toNode(receiver);
    if (type === "Import") return { type, to, move };
    if (type === "Imported") return { type, move, count: message.count };
    if (type === "Owner") return { type, move, owner: this.toNode(message.owner) };
    const { count, partition } = message;
    return {
      type,
      to,
      move,
      count,
      key: partition && this.toKey(partition.key),
      value: this.toValue(partition?.rows ?? []),
    };
  }

  private toValue(rows: readonly Row[]): number {
    const text = JSON.stringify(rows);
    if (!this.values.includes(text)) this.values.push(text);
    return this.values.indexOf(text);
  }

  private toKey(key: string): Id<"key"> {
    return this.keyIds[this.keys.indexOf(key)];
  }

  private toNode(node: NodeId): Id<"node"> {
    return this.nodeIds[this.nodes.indexOf(node)];
  }

  private fromNode(id: Id<"node">): NodeId {
    return this.nodes[this.nodeIds.indexOf(id)];
  }
}
