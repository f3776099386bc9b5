// What the servers of primary-backup replication say and know, for a given state machine.
import { z } from "zod";
import { interval, natural } from "../../kit/fields.ts";
import type { PendingRequest } from "../../kit/log/forwarding.ts";
import type { Node } from "../../kit/protocol.ts";
import { type FieldTypes, schema, type Tagged, unionOf } from "../../kit/schema.ts";
import { type AnyStateMachine, resultSchema } from "../../kit/state-machine.ts";
import type { RaftState } from "../raft/raft.ts";
import { wordsOf as groupWords, raft } from "../raft/raft.ts";
import { type View, type ViewServerState, view, viewServer } from "./view-server.ts";

/** Every node has a member of the group that keeps the views. */
export const viewGroup = raft(viewServer);

const groupEnvelope = <F extends FieldTypes>(fields: F) => ({ of: natural, ...fields });

export const createPrimaryBackupSchema = ({ commands, results }: AnyStateMachine) => {
  const request = z.object({ session: z.string(), seq: natural });
  const command = unionOf(commands);
  /** The state machine after so many operations, with the requests that it has answered. */
  const snapshot = z.object({ done: natural, machine: z.unknown(), answered: z.unknown() });
  const group = viewGroup.schema;
  return schema({
    config: {
      ...groupWords(viewServer).config,
      election: interval(150, 300).describe(
        "milliseconds without a sign of life after which a node counts as down",
      ),
      heartbeat: interval(40, 40).describe("milliseconds between such signs"),
      watch: interval(100, 100).describe(
        "milliseconds after which a server looks whether something was lost, or somebody is down",
      ),
    },
    messages: {
      views: groupEnvelope({ message: unionOf(group.messages) }),

      // A new view: the primary to its backup, and back.
      NewView: { number: natural },
      NeedsState: { number: natural },
      State: { view, snapshot },
      HasState: { number: natural },

      /** The primary is about to do this, as its operation number `at`. */
      Forward: { number: natural, at: natural, request, command },
      /** The backup has done everything up to here. */
      Accepted: { number: natural, at: natural },

      /** A client's request, from the node that it asked to the primary, and the answer back. */
      Ask: { request, command },
      Answer: { request, result: resultSchema(results) },
    },
    records: {
      views: groupEnvelope({ record: unionOf(group.records) }),
      View: { view },
      State: { view, snapshot },
      Operation: { request, command },
    },
    commands,
    results,
    timers: { views: groupEnvelope({ timer: unionOf(group.timers) }), watch: {} },
  });
};

export interface ServerState {
  readonly self: string;
  /** This node's member of the group that keeps the views. */
  views: RaftState;

  // On disk.
  /** The view that this server is in. There may be a later one. */
  view: View;
  /** So many operations are done. */
  done: number;
  machine: unknown;
  answered: Record<string, Record<number, Tagged>>;

  // Lost in a crash.
  /** Requests of this node's own clients that are not answered, by name. */
  waiting: Record<string, PendingRequest>;
  /** The last view that was acknowledged, as far as this node knows. */
  known: number;

  // A primary's.
  /** It has forgotten what it has forwarded in this view. */
  isRestarted: boolean;
  /** The backup has its state. */
  isReady: boolean;
  /** What it has forwarded and not done, by number, with the node that the client asked; and the numbers by request. */
  forwarded: Record<number, PendingRequest & { readonly via: string }>;
  numbers: Record<string, number>;
  next: number;
}

export type ServerNode = Node<ReturnType<typeof createPrimaryBackupSchema>, ServerState>;

/** What this node knows of the view server. It may be out of date. */
export const getViewServerState = ({ views }: ServerState): ViewServerState =>
  views.machine as ViewServerState;
