// The settings, messages, log records and state of a primary-backup server.

import { z } from "zod";
import { interval, natural } from "../../kit/fields.ts";
import type { PendingRequest } from "../../kit/log/forwarding.ts";
import { transferMessages } from "../../kit/log/snapshot-transfer.ts";
import { snapshotPartRecord } from "../../kit/log/snapshots.ts";
import { loggedCommand } from "../../kit/machine/versions.ts";
import type { Node } from "../../kit/protocol.ts";
import { type FieldTypes, schema, type Tagged, unionOf } from "../../kit/schema.ts";
import { type AnyStateMachine, anyResult } from "../../kit/state-machine.ts";
import { raft } from "../raft/raft.ts";
import { createRaftSchema } from "../raft/schema.ts";
import type { RaftState } from "../raft/state.ts";
import { type View, type ViewServerState, view, viewServer } from "./view-server.ts";

/** The Raft group that replicates the view server. Every node is a member. */
export const viewGroup = raft(viewServer);

/** Wraps a message, record or timer of the embedded Raft group. `of` is the group's number. */
const groupEnvelope = <F extends FieldTypes>(fields: F) => ({ of: natural, ...fields });

export const createPrimaryBackupSchema = (machine: AnyStateMachine) => {
  const { commands, results } = machine;
  const request = z.object({ session: z.string(), seq: natural });
  const command = loggedCommand(machine);
  /** The state machine after `done` operations, and the results kept for retries. */
  const snapshot = z.object({ done: natural, machine: z.unknown(), answered: z.unknown() });
  const group = viewGroup.schema;
  return schema({
    config: {
      ...createRaftSchema(viewServer).config,
      election: interval(150, 300).describe(
        "milliseconds without a heartbeat after which a node counts as down",
      ),
      heartbeat: interval(40, 40).describe("milliseconds between heartbeats"),
      watch: interval(100, 100).describe(
        "milliseconds between checks for lost messages and failed nodes",
      ),
    },
    messages: {
      views: groupEnvelope({ message: unionOf(group.messages) }),

      // View change, between the primary and its backup. `number` is the view's number.
      NewView: { number: natural },
      NeedsState: { number: natural },
      State: { view, snapshot },
      ...transferMessages("State", { view, snapshot }),
      HasState: { number: natural },

      /** Asks the backup to execute the operation with number `at`. */
      Forward: { number: natural, at: natural, request, command },
      /** The backup has executed all operations up to `at`. */
      Accepted: { number: natural, at: natural },

      /** Forwards a client's request to the primary. Answer carries the result back. */
      Ask: { request, command },
      Answer: { request, result: anyResult },
    },
    records: {
      views: groupEnvelope({ record: unionOf(group.records) }),
      View: { view },
      State: { view, snapshot },
      ...snapshotPartRecord,
      Operation: { request, command },
    },
    commands,
    results,
    timers: { views: groupEnvelope({ timer: unionOf(group.timers) }), watch: {} },
  });
};

export interface ServerState {
  readonly self: string;
  /** The state of this node's member of `viewGroup`. */
  views: RaftState;

  // Durable.
  /** The view that this server is in. There may be a later one. */
  view: View;
  /** The number of operations executed. */
  done: number;
  machine: unknown;
  /** Results by session and sequence number, so that a retried request runs only once. */
  answered: Record<string, Record<number, Tagged>>;

  // Volatile.
  /** Unanswered requests of this node's own clients, by request key. */
  waiting: Record<string, WaitingRequest>;
  /** The number of the last acknowledged view that this node has seen. */
  known: number;
  /** For the view server's leader: each node's last confirmed round, and the `watch` timers since. */
  confirmed?: Record<string, { readonly round: number; readonly ticks: number }>;

  // Volatile, and used only by the primary.
  /** Whether a restart has lost track of the operations forwarded in this view. */
  isRestarted: boolean;
  /** Whether the backup has received the primary's state. */
  isReady: boolean;
  /** Forwarded but unexecuted operations by number. `via` is the node that the client called. */
  forwarded: Record<number, PendingRequest & { readonly via: string }>;
  /** The numbers of those operations, by request key. */
  numbers: Record<string, number>;
  /** The last operation that was resent, if later ones did not fit into its batch. */
  resentUpTo: number | null;
  /** The number of the next operation. */
  next: number;
  /** The `watch` timers for which the backup has owed an answer, and the spares that gave one. */
  backupSilence?: { ticks: number; readonly responders: string[] } | undefined;
  /** The same since a majority has last answered the primary. */
  majoritySilence?: { ticks: number; readonly responders: string[] } | undefined;
}

export type ServerNode = Node<ReturnType<typeof createPrimaryBackupSchema>, ServerState>;

/** Returns this node's replica of the view server, which may be out of date. */
export const getViewServerState = ({ views }: ServerState): ViewServerState =>
  views.machine as ViewServerState;

/** A request of this node's client that has no result yet. */
export interface WaitingRequest extends PendingRequest {
  /** The copies of a write that no primary has refused. Only a supervised node counts them. */
  copies?: number;
}
