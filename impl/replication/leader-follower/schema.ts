// What the nodes of leader-follower replication say and keep, for a given state machine.

import { dictionary, interval, natural, node as nodeName, z } from "../../kit/fields.ts";
import type { Log } from "../../kit/log/log.ts";
import type { Node, RequestId } from "../../kit/protocol.ts";
import { schema, type Tagged, unionOf, type Variants } from "../../kit/schema.ts";
import type { AnyStateMachine } from "../../kit/state-machine.ts";

const [epoch, index] = [natural, natural];
const request = z.object({ session: z.string(), seq: natural });
/** An entry of a log, by its place and the epoch of the leader that wrote it. */
const position = z.object({ index, epoch });

export const ownCommands = {
  /** The most advanced of the nodes that are up leads from now on; of several the one that is asked. */
  promote: {},
};
export const ownResults = {
  leader: { id: nodeName, epoch },
  /** So few nodes have answered that acknowledged writes could be lost. Nobody was promoted. */
  "too-few": { answered: natural, needed: natural },
};

export const readConcernField = {
  readConcern: z
    .enum(["local", "majority", "linearizable"])
    .optional()
    .describe(
      "local (all that this node has), majority (what it knows to be on most nodes), or linearizable",
    ),
};

/** A state machine that has a field of that name keeps it. */
export const acceptsReadConcern = ({ reads, commands }: AnyStateMachine, type: string): boolean =>
  reads.includes(type) && !("readConcern" in commands[type]);

export const createLeaderFollowerSchema = (machine: AnyStateMachine) => {
  for (const name of [...Object.keys(ownCommands), ...Object.keys(ownResults)])
    if (name in machine.commands || name in machine.results)
      throw new RangeError(
        `${machine.name}: ${name} is a word of leader-follower replication itself. Choose another name`,
      );
  const commands: Variants = { ...machine.commands, ...ownCommands };
  const results: Variants = { ...machine.results, ...ownResults };
  const command = unionOf(commands);
  const entries = z.array(
    z.object({ term: epoch, request: request.optional(), command: command.optional() }),
  );
  return schema({
    config: {
      mode: z
        .enum(["sync", "majority", "semi-sync", "async"])
        .default("semi-sync")
        .describe(
          "who has stored a write before it is acknowledged: sync (all nodes), majority, semi-sync (two), async (the leader)",
        ),
      heartbeat: interval(100, 100).describe("milliseconds between a leader's messages"),
      patience: interval(1_000, 1_500).describe(
        "milliseconds after which a node that does not answer counts as down",
      ),
      batch: natural.min(1).default(1_000).describe("entries in a message at most"),
      keep: natural
        .default(10_000)
        .describe(
          "acknowledged entries kept for followers that lag; beyond that they get the state",
        ),
    },
    messages: {
      // The leader's log.
      /** The entries follow the one at `previous`. Without any, it is a heartbeat. */
      Append: { epoch, previous: position, entries, committed: index },
      /** The follower's log is the leader's up to here, on disk. */
      Stored: { epoch, index },
      /** It is not. At best it is up to `index`; at -1 the follower has applied what the leader does not have. */
      Differs: { epoch, index: z.int().min(-1) },
      /** The state after all entries up to `at`. */
      Install: { epoch, at: position, text: z.string(), more: z.array(z.string()).optional() },
      // Who leads.
      Claim: { epoch },
      Claimed: { epoch, last: position },
      Lead: { epoch },
      /** The sender knows of a later epoch. */
      Later: { epoch },
      /** A client's request, from the node that it asked. */
      Ask: { request, command },
    },
    records: {
      /** `leads`: this node is the last that has led, as far as it knows. */
      Epoch: { epoch, leads: z.boolean() },
      /** They follow the entry `after`. Whatever did so before is gone. */
      Entries: { after: index, entries },
      Installed: { at: position, text: z.string(), more: z.array(z.string()).optional() },
    },
    commands: Object.fromEntries(
      Object.entries(commands).map(([type, fields]) => [
        type,
        acceptsReadConcern(machine, type) ? { ...fields, ...readConcernField } : fields,
      ]),
    ) as Variants,
    results,
    timers: { heartbeat: {}, silence: {}, claim: {}, askAgain: {} },
  });
};

/** So many nodes store a write before it is acknowledged. */
export const countRequiredCopies = (
  mode: "sync" | "majority" | "semi-sync" | "async",
  nodes: number,
): number =>
  ({ sync: nodes, majority: Math.floor(nodes / 2) + 1, "semi-sync": Math.min(2, nodes), async: 1 })[
    mode
  ];

/** What a leader knows of a node, itself among them. */
export interface Peer {
  /** Its log is known to be the leader's up to here. */
  stored: number;
  sent: number;
  /** Heartbeats until it is sent the state again. */
  busy: number;
}

/** This node looks for a leader of a new epoch. */
export interface Claim {
  readonly epoch: number;
  /** By node, the last entry. */
  readonly positions: Record<string, { readonly index: number; readonly epoch: number }>;
  appointed: string | null;
  readonly waiting: RequestId[];
}

export interface LeaderFollowerState {
  /** So many nodes store a write before it is acknowledged. */
  readonly copies: number;

  // On disk. Entries carry the epoch of their leader as `term`.
  epoch: number;
  leads: boolean;
  log: Log;

  /** What is acknowledged, and so applied. */
  committed: number;
  machine: unknown;
  answered: Record<string, Record<number, Tagged>>;

  // Lost in a crash.
  role: "follower" | "leader";
  leader: string | null;
  /** The log is known to be the leader's up to here. */
  agreed: number;
  peers: Record<string, Peer>;
  claim: Claim | null;
  waiting: Record<string, { readonly request: RequestId; readonly command: Tagged }>;
  /** Whether the retry timer is running. */
  asksAgain?: boolean;
  /** Requests that are in the leader's log, but not applied yet. */
  underWay: Record<string, true>;
}

export type LeaderFollowerNode = Node<
  ReturnType<typeof createLeaderFollowerSchema>,
  LeaderFollowerState
>;

/** A new epoch, or another leader: what was known of the last one does not matter any more. */
export const createEpochState = () => ({
  ...({ role: "follower", leader: null, agreed: 0, peers: {} } as const),
  underWay: dictionary<true>(),
});
