/**
 * A register for each key, changed by compare-and-set, that survives the loss of any minority of its nodes. It needs neither
 * a leader nor a log of commands: each change runs both phases of Paxos and overwrites the value that the first one found.
 *
 * Source: Rystsov, "CASPaxos: Replicated State Machines without logs", 2018.
 * Spec:   specs/consensus/cas-paxos.ts, for one key.
 */
import { dictionary, interval, name, natural, text, z } from "../kit/fields.ts";
import { inParts, type Node, protocol, type RequestId } from "../kit/protocol.ts";
import { type Rejoining, rejoining, rejoiningWords } from "../kit/rejoining.ts";
import { schema, type Union } from "../kit/schema.ts";

export const ballot = z.object({ round: natural, proposer: z.string() });
const key = name(256);
/** So that the two values of a `cas` fit into a frame. */
const MAX_VALUE_LENGTH = 2_500_000;
const value = text(MAX_VALUE_LENGTH)
  .nullable()
  .describe("text of up to 65536 UTF-16 units, or the node's --max-value; without it, no value");
const vote = z.object({ key, accepted: ballot, value });
const rejoinFields = rejoiningWords(key, vote);
export type Ballot = z.infer<typeof ballot>;

export const casPaxosSchema = schema({
  config: {
    retry: interval(150, 300),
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
    /** A later ballot was promised. */
    Conflict: { key, ballot, promised: ballot },
    ...rejoinFields.messages,
  },
  records: {
    /** Rounds up to this one may have been used. */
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
    /** Nothing was changed. */
    different: { value },
    /** Too few nodes answered in time. The change may have happened, or may happen yet. */
    unknown: {},
    refused: { why: z.string() },
  },
  timers: { retry: { round: natural }, ...rejoinFields.timers },
});

/** What an acceptor keeps for a key. */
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
  /** What the value must be for the change to happen; undefined if anything will do. */
  readonly expected?: string | null | undefined;
  /** What it becomes; undefined if it stays. */
  readonly value?: string | null | undefined;
  phase: "prepare" | "accept";
  /** Whether a value other than the one found is being written. */
  changes: boolean;
  answered: string[];
  newest: { ballot: Ballot; value: string | null };
  /** How often it has begun anew. */
  readonly tries: number;
}

export type Change = Pick<Proposal, "key" | "request" | "expected" | "value">;

export interface CasPaxosState extends Rejoining<Register> {
  proposals: Record<number, Proposal>;
  /** Changes that wait for the one of their key that this node proposes: two of them would keep outbidding each other. */
  waiting: Record<string, Change[]>;
  /** Rounds up to this one may have been used, also before a restart. */
  reserved: number;
  /** How many of them have not been used since. */
  left: number;
}

export type CasPaxosNode = Node<typeof casPaxosSchema, CasPaxosState>;

export const ZERO_BALLOT: Ballot = { round: 0, proposer: "" };
export const isBefore = (a: Ballot, b: Ballot): boolean =>
  a.round < b.round || (a.round === b.round && a.proposer < b.proposer);

export const getRegister = (state: CasPaxosState, key: string): Register =>
  state.registers[key] ?? { promised: ZERO_BALLOT, accepted: ZERO_BALLOT, value: null };

/** After so many tries a client is told that nothing is known. Each waits twice as long as the one before, up to 16 times the first. */
const MAX_RETRIES = 8;
const MAX_BACKOFF_FACTOR = 16;

/** Rounds are reserved in blocks: to log each one would make every change wait for the disk once more. */
const ROUNDS_PER_RESERVATION = 1000;

export const rejoin = rejoining<z.infer<typeof vote>, CasPaxosNode>({
  fence: ({ state: { proposals, registers, reserved } }, lost) => {
    for (const proposal of Object.values(proposals))
      proposal.answered = proposal.answered.filter((one) => one !== lost);
    // What the lost node proposed is known by what this one has promised.
    return Object.values(registers).reduce(
      (most, { promised }) => Math.max(most, promised.round),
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

export const casPaxos = protocol(
  { name: "cas-paxos", version: 1, schema: casPaxosSchema },
  {
    initial: (): CasPaxosState => ({
      ...{ registers: dictionary(), proposals: {}, waiting: dictionary(), reserved: 0, left: 0 },
      ...rejoin.initial,
    }),
    longestCommand: ({ maxValue }) => 2 * maxValue,
    ...rejoin.handlers,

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
        // The vote in a checkpoint may be older than the last promise, and a crash may cut the checkpoint off after it.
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
        // To begin again at once would let two proposers keep each other from ever finishing.
        node.expireIn({ type: "retry", round: ballot.round }, retryInterval(node, proposal.tries));
      },
      ...rejoin.receive,
    },

    expire: {
      retry: (node, { round }) => {
        const proposal = node.state.proposals[round];
        if (proposal === undefined) return;
        // The new value may have been chosen already, and changed again since. To write it once more could undo that.
        if (proposal.changes || proposal.tries === MAX_RETRIES)
          return finish(node, proposal, { type: "unknown" });
        delete node.state.proposals[round];
        propose(node, proposal, proposal.tries + 1);
      },
      ...rejoin.expire,
    },
  },
);

/** Whether the node does not answer to this ballot. Who proposes a later one is answered. */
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
      why: `value: ${units} UTF-16 units are too many; at most ${maxValue} are allowed`,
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
  const times = Math.min(2 ** tries, MAX_BACKOFF_FACTOR);
  return [retry[0] * times, retry[1] * times];
};

const propose = (
  node: CasPaxosNode,
  { key, request, expected, value }: Change,
  tries = 0,
): void => {
  const round = nextRound(node);
  // No earlier life of the node has proposed under this name.
  const ballot = {
    round,
    proposer: node.state.start === 0 ? node.self : `${node.self}+${node.state.start}`,
  };
  const progress = {
    phase: "prepare" as const,
    changes: false,
    answered: [],
    newest: { ballot: ZERO_BALLOT, value: null },
  };
  node.state.proposals[round] = { key, request, expected, value, ballot, tries, ...progress };
  node.expireIn({ type: "retry", round }, retryInterval(node, tries));
  node.sendAll(node.config.nodes, { type: "Prepare", key, ballot });
};

/** Phase 2. A value that stays is written too: a minority may hold it alone, and nobody may be told what could still be lost. */
const beginAcceptPhase = (node: CasPaxosNode, proposal: Proposal): void => {
  const { key, ballot, expected, value, newest } = proposal;
  proposal.changes = value !== undefined && (expected === undefined || expected === newest.value);
  proposal.phase = "accept";
  proposal.answered = [];
  proposal.newest = { ballot, value: proposal.changes ? (value ?? null) : newest.value };
  node.sendAll(node.config.nodes, { type: "Accept", key, ballot, value: proposal.newest.value });
};

const nextRound = (node: CasPaxosNode): number => {
  const { state } = node;
  if (state.left <= 0) {
    node.append({ type: "Round", round: state.reserved + ROUNDS_PER_RESERVATION });
    state.left = ROUNDS_PER_RESERVATION;
  }
  return state.reserved - --state.left;
};

const countResponse = ({ config }: CasPaxosNode, proposal: Proposal, from: string): boolean => {
  if (!proposal.answered.includes(from)) proposal.answered.push(from);
  return proposal.answered.length > config.nodes.length / 2;
};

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
