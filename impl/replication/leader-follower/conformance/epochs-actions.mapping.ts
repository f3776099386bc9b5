// Names the actions of specs/replication/leader-follower/leader-follower-epochs.ts that a node's
// steps stand for.
//
// A node sends nothing until its earlier records are durable. So each action waits in a queue until
// then, and is dropped if a crash comes first. The spec therefore always matches the disks.

import type { Id } from "../../../../specs/language/index.ts";
import type { ActionsOf } from "../../../../specs/language/instance.ts";
import type { ActionHint } from "../../../../specs/language/mapping.ts";
import type { leaderFollowerEpochs } from "../../../../specs/replication/leader-follower/leader-follower-epochs.ts";
import {
  findCheckpointStart,
  listOwnRecords,
} from "../../../kit/conformance/checkpoints.mapping.ts";
import type { EntryNumbers } from "../../../kit/conformance/reference-machine.mapping.ts";
import type { RuntimeTypes } from "../../../kit/create-core.ts";
import type { Lsn } from "../../../runtime/core.ts";
import { lastLsn, type UpHost } from "../../../runtime/host.ts";
import { listNewlyDurable, type NodeStep } from "../../conformance/step-io.mapping.ts";
import type { createLeaderFollowerSchema, LeaderFollowerState } from "../schema.ts";

export type Spec = ReturnType<typeof leaderFollowerEpochs>;
export type LeaderFollowerSchema = ReturnType<typeof createLeaderFollowerSchema>;
export type Types = RuntimeTypes<LeaderFollowerSchema, LeaderFollowerState>;
type Action = ActionHint<ActionsOf<Spec>>;

/** An action, or the node's memory after all actions of a step. */
type Queued = { readonly lsn: Lsn } & (
  | { readonly action: Action }
  | { readonly memory: LeaderFollowerState }
);

/** The actions of one node that wait for its disk. */
export class ActionQueue {
  /** The node's memory as of the actions that `take` last returned, unless a step is incomplete. */
  memory: LeaderFollowerState | undefined;
  private readonly r: Id<"replica">;
  private readonly numbers: EntryNumbers;
  private queue: Queued[] = [];
  /** The epoch after all queued actions, and after those that were taken. */
  private epoch = 0;
  private durableEpoch = 0;
  private hasBooted = false;

  constructor(r: Id<"replica">, numbers: EntryNumbers) {
    this.r = r;
    this.numbers = numbers;
  }

  /** Queues the actions of a step, and returns those that are now durable. */
  take(context: NodeStep<Types>): Action[] {
    const { node, before, after } = context;
    const host = after.nodes[node];
    if (!this.hasBooted) this.addBoot(before.nodes[node].disk.pending);
    if (host.up) this.addStep(context, host);

    const actions: Action[] = [];
    this.memory = undefined;
    while (this.queue.length > 0 && this.queue[0].lsn <= host.disk.lsn) {
      const next = this.queue.shift() as Queued;
      this.memory = "memory" in next ? next.memory : undefined;
      if ("action" in next) actions.push(next.action);
    }
    for (const record of listNewlyDurable(context))
      if (record.type === "Epoch") this.durableEpoch = record.epoch;
    if (!host.up) {
      this.queue = [];
      this.epoch = this.durableEpoch;
    }
    return actions;
  }

  /** The first leader claims an epoch when it boots, which is before the first step. */
  private addBoot(records: readonly Types["record"][]): void {
    this.hasBooted = true;
    // Any further records belong to a checkpoint, which repeats the epoch.
    const [first] = records;
    if (first?.type === "Epoch") this.addEpoch(first, 1);
  }

  private addEpoch({ epoch, leads }: { epoch: number; leads: boolean }, lsn: Lsn): void {
    const { r } = this;
    if (epoch !== this.epoch) this.add(lsn, { action: "enterEpoch", args: { r, epoch } });
    else if (leads) this.add(lsn, { action: "becomeLeader", args: { r } });
    this.epoch = epoch;
  }

  private addStep({ node, before, step }: NodeStep<Types>, host: UpHost<Types>): void {
    const { r } = this;
    const { state } = host.core;
    let committed = before.nodes[node].core?.state.committed ?? state.committed;
    if (step.action === "restart")
      this.add(host.disk.lsn, { action: "restart", args: { r, commitIndex: committed } });
    // A leader commits only entries of earlier steps, and may say so before this step's are durable.
    if (state.role === "leader" && state.committed !== committed) {
      const args = { r, index: state.committed };
      this.add(lastLsn(before.nodes[node].disk), { action: "commit", args });
    }

    const end = Math.min(findCheckpointStart(step), lastLsn(host.disk));
    for (const { record, lsn } of listOwnRecords(step)) {
      if (record.type === "Epoch") this.addEpoch(record, lsn);
      else if (record.type === "Installed") {
        committed = record.at.index;
        this.add(lsn, { action: "installSnapshot", args: { r, index: committed } });
      } else if (record.type === "Entries" && state.role === "leader") {
        for (const entry of record.entries)
          this.add(lsn, {
            action: "appendEntry",
            args: { r, value: this.numbers.numberOf(entry) },
          });
      }
    }

    const message = step.action === "deliver" ? step.args.message : undefined;
    const isAcknowledged = step.effects.some(
      (effect) => effect.kind === "send" && effect.message.type === "Stored",
    );
    if (message?.type === "Append" && isAcknowledged) {
      const after = message.previous.index;
      const upTo = after + message.entries.length;
      this.add(end, { action: "acceptEntries", args: { r, after, upTo } });
    }
    if (state.role !== "leader" && state.committed !== committed)
      this.add(end, { action: "learnCommit", args: { r, index: state.committed } });
    this.queue.push({ lsn: lastLsn(host.disk), memory: state });
  }

  private add(lsn: Lsn, action: Action): void {
    this.queue.push({ lsn, action });
  }
}
