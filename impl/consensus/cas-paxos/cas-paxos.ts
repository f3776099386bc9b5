/**
 * CASPaxos: one compare-and-set register per key, which survives the loss of any minority of the
 * nodes. It needs neither a leader nor a command log. Each change runs both phases of Paxos, and
 * overwrites the value that phase 1 found.
 *
 * Source: Rystsov, "CASPaxos: Replicated State Machines without logs", 2018.
 * Spec:   specs/consensus/cas-paxos/cas-paxos.ts, for one key.
 */

import { dictionary, interval, name, natural, text, z } from "../../kit/fields.ts";
import { inParts, type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { refusalFields } from "../../kit/refusals.ts";
import { type Rejoining, rejoining, rejoiningSchema } from "../../kit/rejoining.ts";
import { schema, type Union } from "../../kit/schema.ts";
import { defineLimit } from "../../runtime/limit.ts";

export const ballot = z.object({ round: natural, proposer: z.string() });
const key = name(256).describe("name of the register");
/** The limit ensures that both values of a `cas` fit into one network frame. */
const MAX_VALUE_LENGTH = 2_500_000;
const value = text(MAX_VALUE_LENGTH)
  .nullable()
  .describe("text of up to 65536 UTF-16 units, or the node's --max-value; omit it for no value");
const vote = z.object({ key, accepted: ballot, value });
const rejoinFields = rejoiningSchema(key, vote);
export type Ballot = z.infer<typeof ballot>;

export const casPaxosSchema = schema({
  config: {
    retry: interval(150, 300).describe(
      "milliseconds before a proposer first retries with a higher ballot",
    ),
    maxValue: natural
      .min(1)
      .max(MAX_VALUE_LENGTH)
      .default(65_536)
      .describe(`the longest value, in UTF-16 units, up to ${MAX_VALUE_LENGTH}`),
  },

  messages: {
    Prepare: { key, ballot },
    Promise: { key, ballot, accepted: ballot, value },
    Accept: { key, ballot, value },
    Accepted: { key, ballot },
    /** The acceptor has promised a higher ballot. */
    Conflict: { key, ballot, promised: ballot },
    ...rejoinFields.messages,
  },
  records: {
    /** Reserves all rounds up to this one, so that none is reused after a restart. */
    Round: { round: natural },
    Promised: { key, ballot },
    Accepted: { key, ballot, value },
    ...rejoinFields.records,
  },
  commands: {
    get: { key },
    put: { key, value },
    cas: { key, expected: value, value },
  },
  results: {
    value: { value },
    /** The `cas` found a value other than `expected`, and changed nothing. */
    different: { value },
    /** Too few nodes accepted in time. The change may have happened, or may still happen. */
    unknown: {},
    refused: refusalFields,
  },
  timers: { retry: { round: natural }, ...rejoinFields.timers },
});

/** An acceptor's state for one key. */
export interface Register {
  promised: Ballot;
  accepted: Ballot;
  value: string | null;
}

/** A change that this node proposes. */
export interface Proposal {
  readonly key: string;
  readonly ballot: Ballot;
  readonly request: RequestId;
  /** The value that the change requires, or undefined if it is unconditional. */
  readonly expected?: string | null | undefined;
  /** The new value, or undefined for a read. */
  readonly value?: string | null | undefined;
  phase: "prepare" | "accept";
  /** Whether a value other than the one found is being written. */
  changes: boolean;
  /** The acceptors that have replied in the current phase. */
  answered: string[];
  /** In phase 1, the highest-ballot value reported. In phase 2, the value being written. */
  newest: { ballot: Ballot; value: string | null };
  /** The number of earlier attempts that ended in a backoff or a timeout. */
  readonly tries: number;
  /** The number of earlier attempts that were repeated without a backoff. */
  readonly quickRetries?: number;
  /** Whether the retry timer is set to repeat this attempt without a backoff. */
  isOutdated?: true;
}

export type Change = Pick<Proposal, "key" | "request" | "expected" | "value">;

export interface CasPaxosState extends Rejoining<Register> {
  proposals: Record<number, Proposal>;
  /** Changes queued behind this node's proposal for their key. Two would outbid each other. */
  waiting: Record<string, Change[]>;
  /** Rounds up to this one may have been used, possibly before a restart. */
  reserved: number;
  /** The number of reserved rounds that are still unused. */
  left: number;
}

export type CasPaxosNode = Node<typeof casPaxosSchema, CasPaxosState>;

export const ZERO_BALLOT: Ballot = { round: 0, proposer: "" };
export const isBefore = (a: Ballot, b: Ballot): boolean =>
  a.round < b.round || (a.round === b.round && a.proposer < b.proposer);

export const getRegister = (state: CasPaxosState, key: string): Register =>
  state.registers[key] ?? { promised: ZERO_BALLOT, accepted: ZERO_BALLOT, value: null };

/** After this many retries the client gets `unknown`. */
const MAX_RETRIES = defineLimit("cas-paxos.maxRetries", 8, { tiny: 1 });
/** The retry interval doubles each time, up to this multiple of the first. */
const MAX_BACKOFF_FACTOR = defineLimit("cas-paxos.maxBackoffFactor", 16, { tiny: 2 });

/** The delay before an attempt is repeated without a backoff. */
const QUICK_RETRY_MS = [1, 1] as const;

/** Rounds are reserved in blocks, since logging each one would cost every change another sync. */
const ROUNDS_PER_RESERVATION = defineLimit("cas-paxos.roundsPerReservation", 1000, { tiny: 1 });

/** Lets a node that lost its disk rejoin by copying the other acceptors' votes. */
export const rejoin = rejoining<z.infer<typeof vote>, CasPaxosNode>({
  fence: ({ state: { proposals, registers, reserved } }, lost) => {
    for (const proposal of Object.values(proposals))
      proposal.answered = proposal.answered.filter((id) => id !== lost);
    // This node's promises bound the rounds that the lost node has proposed in.
    return Object.values(registers).reduce(
      (max, { promised }) => Math.max(max, promised.round),
      reserved,
    );
  },
  tell: ({ state: { registers } }, key) => ({
    key,
    accepted: registers[key].accepted,
    value: registers[key].value,
  }),
  learn: (node, { key, accepted: ballot, value }) => {
    if (isBefore(getRegister(node.state, key).accepted, ballot))
      node.append({ type: "Accepted", key, ballot, value });
  },
});

/**
 * CASPaxos: replicated registers with `get`, `put` and `cas`, without a leader. Writes that race may
 * end as `unknown`. If each caller must learn whether it won, use `cas` of `quorate/quorum-store`.
 */
export const casPaxos = protocol(
  { name: "cas-paxos", version: 1, schema: casPaxosSchema },
  {
    initial: (): CasPaxosState => ({
      registers: dictionary(),
      proposals: {},
      waiting: dictionary(),
      reserved: 0,
      left: 0,
      ...rejoin.initial,
    }),
    longestCommand: ({ maxValue }) => 2 * maxValue,
    ...rejoin.handlers,

    isRedundant: () => true,

    apply: {
      Round: (state, { round }) => {
        state.reserved = Math.max(state.reserved, round);
      },
      Promised: (state, { key, ballot }) => {
        const { accepted, value } = getRegister(state, key);
        state.registers[key] = { promised: ballot, accepted, value };
      },
      Accepted: (state, { key, ballot, value }) => {
        const { promised } = getRegister(state, key);
        // Never lower the promise: a vote in a checkpoint may be older than it, and a crash may
        // truncate the checkpoint right after that vote.
        state.registers[key] = {
          promised: isBefore(promised, ballot) ? ballot : promised,
          accepted: ballot,
          value,
        };
      },
      ...rejoin.apply,
    },
    ...inParts<CasPaxosState, Union<(typeof casPaxosSchema)["records"]>>({
      first: (state) => [{ type: "Round", round: state.reserved }, ...rejoin.checkpoint(state)],
      names: ({ registers }) => Object.keys(registers),
      part: ({ registers }, key) => {
        const { promised, accepted, value } = registers[key];
        return [
          { type: "Accepted", key, ballot: accepted, value },
          { type: "Promised", key, ballot: promised },
        ];
      },
    }),

    serve: {
      get: (node, { key }, request) => submitChange(node, { key, request }),
      put: (node, { key, value }, request) => submitChange(node, { key, request, value }),
      cas: (node, { key, expected, value }, request) =>
        submitChange(node, { key, request, expected, value }),
    },

    receive: {
      // The acceptor.
      Prepare: (node, { key, ballot }, from) => {
        if (rejectIfFenced(node, from, key, ballot)) return;
        const { promised, accepted, value } = getRegister(node.state, key);
        if (!isBefore(promised, ballot))
          return node.send(from, { type: "Conflict", key, ballot, promised });
        node.append({ type: "Promised", key, ballot });
        node.send(from, { type: "Promise", key, ballot, accepted, value });
      },
      Accept: (node, { key, ballot, value }, from) => {
        if (rejectIfFenced(node, from, key, ballot)) return;
        const { promised } = getRegister(node.state, key);
        if (isBefore(ballot, promised))
          return node.send(from, { type: "Conflict", key, ballot, promised });
        node.append({ type: "Accepted", key, ballot, value });
        node.send(from, { type: "Accepted", key, ballot });
      },

      // The proposer.
      Promise: (node, { ballot, accepted, value }, from) => {
        const proposal = findProposal(node, ballot);
        if (proposal?.phase !== "prepare") return;
        if (isBefore(proposal.newest.ballot, accepted))
          proposal.newest = { ballot: accepted, value };
        if (countResponse(node, proposal, from)) beginAcceptPhase(node, proposal);
      },
      Accepted: (node, { ballot }, from) => {
        const proposal = findProposal(node, ballot);
        if (proposal?.phase !== "accept" || !countResponse(node, proposal, from)) return;
        const isDifferent = proposal.expected !== undefined && !proposal.changes;
        finish(node, proposal, {
          type: isDifferent ? "different" : "value",
          value: proposal.newest.value,
        });
      },
      Conflict: (node, { ballot, promised }) => {
        const proposal = findProposal(node, ballot);
        if (proposal === undefined) return;
        if (promised.round > node.state.reserved)
          node.append({ type: "Round", round: promised.round });
        node.state.left = Math.min(node.state.left, node.state.reserved - promised.round);
        if (isBefore(ballot, promised) && mayRetryQuickly(node, proposal)) {
          proposal.isOutdated = true;
          node.expireIn({ type: "retry", round: ballot.round }, QUICK_RETRY_MS);
        } else restartTimer(node, proposal);
      },
      ...rejoin.receive,
    },

    expire: {
      retry: (node, { round }) => {
        const proposal = node.state.proposals[round];
        if (proposal === undefined) return;
        const { tries, quickRetries = 0 } = proposal;
        if (proposal.isOutdated) {
          if (!mayRetryQuickly(node, proposal)) return restartTimer(node, proposal);
          delete node.state.proposals[round];
          return propose(node, proposal, tries, quickRetries + 1);
        }
        // The new value may have been chosen and then overwritten. A retry could undo that.
        if (proposal.changes || tries === MAX_RETRIES.value)
          return finish(node, proposal, { type: "unknown" });
        delete node.state.proposals[round];
        propose(node, proposal, tries + 1);
      },
      ...rejoin.expire,
    },
  },
);

/**
 * Returns true if the acceptor must not act on this ballot, because it is still rejoining or the
 * ballot is fenced off. In the latter case, it tells the proposer which round to exceed.
 */
export const rejectIfFenced = (
  node: CasPaxosNode,
  from: string,
  key: string,
  ballot: Ballot,
): boolean => {
  const { joining, fence } = node.state;
  if (joining !== null) return true;
  if (ballot.round > fence) return false;
  node.send(from, { type: "Conflict", key, ballot, promised: { round: fence, proposer: "" } });
  return true;
};

const findProposal = ({ state }: CasPaxosNode, ballot: Ballot): Proposal | undefined => {
  const proposal = state.proposals[ballot.round];
  return proposal?.ballot.proposer === ballot.proposer ? proposal : undefined;
};

const submitChange = (node: CasPaxosNode, change: Change): void => {
  const [units, { maxValue }] = [change.value?.length ?? 0, node.config];
  if (units > maxValue)
    return node.reply(change.request, {
      type: "refused",
      why: `value: must have at most ${maxValue} UTF-16 units, but has ${units}`,
    });
  const { waiting } = node.state;
  if (waiting[change.key] !== undefined) return void waiting[change.key].push(change);
  waiting[change.key] = [];
  propose(node, change);
};

const retryInterval = (
  { config: { retry } }: CasPaxosNode,
  tries: number,
): [least: number, most: number] => {
  const factor = Math.min(2 ** tries, MAX_BACKOFF_FACTOR.value);
  return [retry[0] * factor, retry[1] * factor];
};

/** Gives a proposal a whole retry interval from now. */
const restartTimer = (node: CasPaxosNode, proposal: Proposal): void => {
  delete proposal.isOutdated;
  node.expireIn(
    { type: "retry", round: proposal.ballot.round },
    retryInterval(node, proposal.tries),
  );
};

/**
 * Two proposers that retry at once can outbid each other forever. But a rival also sends its Prepare
 * and Accept to this node, so unless one is between the two, the ballot was probably just outdated.
 * Each acceptor can outbid a lone proposer only once, so more conflicts than that show a rival.
 */
const mayRetryQuickly = (
  { state, config }: CasPaxosNode,
  { key, ballot, phase, quickRetries = 0 }: Proposal,
): boolean => {
  const { promised, accepted } = getRegister(state, key);
  const hasRival = isBefore(ballot, promised) && isBefore(accepted, promised);
  return phase === "prepare" && !hasRival && quickRetries < config.nodes.length;
};

const propose = (
  node: CasPaxosNode,
  { key, request, expected, value }: Change,
  tries = 0,
  quickRetries = 0,
): void => {
  const round = nextRound(node);
  // A replacement node adds a suffix, so that it cannot repeat a ballot of the lost node.
  const ballot = {
    round,
    proposer: node.state.start === 0 ? node.self : `${node.self}+${node.state.start}`,
  };
  const progress = {
    phase: "prepare" as const,
    quickRetries,
    changes: false,
    answered: [],
    newest: { ballot: ZERO_BALLOT, value: null },
  };
  node.state.proposals[round] = { key, request, expected, value, ballot, tries, ...progress };
  node.expireIn({ type: "retry", round }, retryInterval(node, tries));
  node.sendAll(node.config.nodes, { type: "Prepare", key, ballot });
};

/**
 * Phase 2. Even an unchanged value is written back: only a minority may hold it, and a client must
 * not see a value that can still be lost.
 */
const beginAcceptPhase = (node: CasPaxosNode, proposal: Proposal): void => {
  const { key, ballot, expected, value, newest } = proposal;
  proposal.changes = value !== undefined && (expected === undefined || expected === newest.value);
  // A majority has promised despite a conflict, so there is no need to retry.
  if (proposal.isOutdated) restartTimer(node, proposal);
  proposal.phase = "accept";
  proposal.answered = [];
  proposal.newest = { ballot, value: proposal.changes ? (value ?? null) : newest.value };
  node.sendAll(node.config.nodes, { type: "Accept", key, ballot, value: proposal.newest.value });
};

const nextRound = (node: CasPaxosNode): number => {
  const { state } = node;
  if (state.left <= 0) {
    node.append({ type: "Round", round: state.reserved + ROUNDS_PER_RESERVATION.value });
    state.left = ROUNDS_PER_RESERVATION.value;
  }
  return state.reserved - --state.left;
};

/** Records an acceptor's reply. Returns whether a majority has now replied. */
const countResponse = ({ config }: CasPaxosNode, proposal: Proposal, from: string): boolean => {
  if (!proposal.answered.includes(from)) proposal.answered.push(from);
  return proposal.answered.length > config.nodes.length / 2;
};

/** Replies to the client, and proposes the next change that is queued for the key. */
const finish = (
  node: CasPaxosNode,
  { key, ballot, request }: Proposal,
  result: Union<(typeof casPaxosSchema)["results"]>,
): void => {
  const { waiting } = node.state;
  node.cancel({ type: "retry", round: ballot.round });
  delete node.state.proposals[ballot.round];
  node.reply(request, result);
  const next = waiting[key]?.shift();
  if (next === undefined) delete waiting[key];
  else propose(node, next);
};
