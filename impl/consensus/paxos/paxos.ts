/**
 * Single-decree Paxos. For each name, the nodes choose one of the proposed values, permanently. It
 * needs a majority of the nodes, and no leader.
 *
 * Source:     Lamport, "Paxos Made Simple", 2001, section 2.
 * Spec:       specs/consensus/paxos/paxos-roles.ts, for one name.
 * Simplified: Each node is proposer, acceptor and learner. It learns a value by running a ballot of
 *             its own. Names are never deleted.
 */
import { dictionary, interval, name as nameOf, text } from "../../kit/fields.ts";
import { inParts, type Node, protocol, type RequestId } from "../../kit/protocol.ts";
import { schema, type Union } from "../../kit/schema.ts";
import { type Ballot, ballot, isBefore, isSame, ZERO_BALLOT } from "../ballot.ts";

const name = nameOf().describe("name of the decision");
const value = text(65_536).describe("text of up to 65536 UTF-16 units");

const paxosSchema = schema({
  config: {
    retry: interval(150, 450).describe(
      "milliseconds before a proposer retries with a higher ballot",
    ),
  },
  messages: {
    Prepare: { name, ballot },
    Promise: { name, ballot, voted: ballot, value: value.nullable() },
    Accept: { name, ballot, value },
    Accepted: { name, ballot },
    /** The acceptor has promised a higher ballot. */
    Conflict: { name, promised: ballot },
  },
  records: { Promised: { name, ballot }, Voted: { name, ballot, value } },
  commands: { propose: { name, value }, learn: { name } },
  results: { chosen: { value }, undecided: {} },
  timers: { retry: { name } },
});

interface Acceptor {
  promised: Ballot;
  voted: Ballot;
  value: string | null;
}

/** A waiting `propose`, or a waiting `learn` if the value is null. */
interface ClientRequest {
  readonly request: RequestId;
  readonly value: string | null;
}

interface Proposal {
  readonly ballot: Ballot;
  /** Requests that arrived before the ballot began. */
  readonly asked: ClientRequest[];
  /** Requests that arrived later. The promises may predate them, so they never get `undecided`. */
  readonly late: ClientRequest[];
  phase: "prepare" | "accept";
  answered: string[];
  /** In phase 1, the latest vote reported. In phase 2, the value being proposed. */
  latest: { readonly voted: Ballot; readonly value: string | null };
  /** The highest round seen in a Conflict. */
  heard: number;
  /** The number of earlier ballots for these requests. */
  readonly retries?: number;
}

export interface PaxosState {
  /** Durable. */
  acceptors: Record<string, Acceptor>;
  // Volatile.
  proposals: Record<string, Proposal>;
  chosen: Record<string, string>;
}
type PaxosNode = Node<typeof paxosSchema, PaxosState>;

/** The delay before a ballot is repeated without a backoff. */
const QUICK_RETRY_MS = [1, 1] as const;

/** Single-decree Paxos: agrees on one value for each name. */
export const paxos = protocol(
  { name: "paxos", version: 1, schema: paxosSchema, repeatable: true },
  {
    initial: (): PaxosState => ({
      acceptors: dictionary(),
      proposals: dictionary(),
      chosen: dictionary(),
    }),

    isRedundant: () => true,

    apply: {
      Promised: (state, { name, ballot }) => {
        state.acceptors[name] = { ...getAcceptor(state, name), promised: ballot };
      },
      Voted: (state, { name, ballot, value }) => {
        // A vote replayed from a checkpoint may be older than the last promise.
        const { promised } = getAcceptor(state, name);
        state.acceptors[name] = {
          promised: isBefore(promised, ballot) ? ballot : promised,
          voted: ballot,
          value,
        };
      },
    },
    ...inParts<PaxosState, Union<(typeof paxosSchema)["records"]>>({
      first: () => [],
      names: ({ acceptors }) => Object.keys(acceptors),
      *part({ acceptors }, name) {
        const { promised, voted, value } = acceptors[name];
        if (value !== null) yield { type: "Voted", name, ballot: voted, value };
        yield { type: "Promised", name, ballot: promised };
      },
    }),

    serve: {
      propose: (node, { name, value }, request) => submitRequest(node, name, { request, value }),
      learn: (node, { name }, request) => submitRequest(node, name, { request, value: null }),
    },

    receive: {
      // The acceptor.
      Prepare: (node, { name, ballot }, from) => {
        const { promised, voted, value } = getAcceptor(node.state, name);
        if (isBefore(ballot, promised))
          return node.send(from, { type: "Conflict", name, promised });
        if (!isSame(ballot, promised)) node.append({ type: "Promised", name, ballot });
        node.send(from, { type: "Promise", name, ballot, voted, value });
      },
      Accept: (node, { name, ballot, value }, from) => {
        const { promised } = getAcceptor(node.state, name);
        if (isBefore(ballot, promised))
          return node.send(from, { type: "Conflict", name, promised });
        node.append({ type: "Voted", name, ballot, value });
        node.send(from, { type: "Accepted", name, ballot });
      },

      // The proposer.
      Promise: (node, { name, ballot, voted, value: reported }, from) => {
        const proposal = node.state.proposals[name];
        if (proposal?.phase !== "prepare" || !isSame(proposal.ballot, ballot)) return;
        if (isBefore(proposal.latest.voted, voted)) proposal.latest = { voted, value: reported };
        if (!countResponse(node, proposal, from)) return;
        const value =
          proposal.latest.value ??
          proposal.asked.find((client) => client.value !== null)?.value ??
          null;
        if (value === null) return finish(node, name, { type: "undecided" });
        proposal.phase = "accept";
        proposal.answered = [];
        proposal.latest = { voted: ballot, value };
        node.sendAll(node.config.nodes, { type: "Accept", name, ballot, value });
      },
      Accepted: (node, { name, ballot }, from) => {
        const proposal = node.state.proposals[name];
        if (
          proposal?.phase !== "accept" ||
          !isSame(proposal.ballot, ballot) ||
          !countResponse(node, proposal, from)
        )
          return;
        const value = proposal.latest.value as string;
        node.state.chosen[name] = value;
        finish(node, name, { type: "chosen", value });
      },
      Conflict: (node, { name, promised }) => {
        const proposal = node.state.proposals[name];
        if (proposal === undefined) return;
        proposal.heard = Math.max(proposal.heard, promised.round);
        if (isBefore(proposal.ballot, promised) && mayRetryQuickly(node, name))
          node.expireIn({ type: "retry", name }, QUICK_RETRY_MS);
      },
    },

    expire: {
      retry: (node, { name }) => {
        const { asked, late, heard: highestRound, retries = 0 } = node.state.proposals[name];
        beginBallot(node, name, [...asked, ...late], highestRound, retries + 1);
      },
    },
    status: ({ acceptors, proposals }) => ({
      role: "acceptor",
      also: { names: Object.keys(acceptors).length, proposing: Object.keys(proposals).length },
    }),
  },
);

const getAcceptor = (state: PaxosState, name: string): Acceptor =>
  state.acceptors[name] ?? { promised: ZERO_BALLOT, voted: ZERO_BALLOT, value: null };

const submitRequest = (node: PaxosNode, name: string, asked: ClientRequest): void => {
  const { chosen, proposals } = node.state;
  if (name in chosen) node.reply(asked.request, { type: "chosen", value: chosen[name] });
  else if (name in proposals) proposals[name].late.push(asked);
  else beginBallot(node, name, [asked], 0);
};

/**
 * Two proposers that retry at once can outbid each other forever. But a rival also sends its Prepare
 * to this node, so if none came, the higher ballot is probably an old one that this node has missed.
 * Each peer can outbid a lone proposer only once, so more conflicts than that show a rival.
 */
const mayRetryQuickly = ({ state, config }: PaxosNode, name: string): boolean => {
  const { ballot, phase, retries = 0 } = state.proposals[name];
  const hasRival = isBefore(ballot, getAcceptor(state, name).promised);
  return phase === "prepare" && !hasRival && retries < config.nodes.length - 1;
};

const beginBallot = (
  node: PaxosNode,
  name: string,
  asked: ClientRequest[],
  highestRound: number,
  retries = 0,
): void => {
  const ballot = {
    round: Math.max(getAcceptor(node.state, name).promised.round, highestRound) + 1,
    leader: node.self,
  };
  // Log the ballot before sending it, so that this node cannot reuse it after a crash.
  node.append({ type: "Promised", name, ballot });
  const latest = { voted: ZERO_BALLOT, value: null };
  node.state.proposals[name] = {
    ballot,
    asked,
    late: [],
    phase: "prepare",
    answered: [],
    latest,
    heard: highestRound,
    retries,
  };
  node.sendAll(node.config.nodes, { type: "Prepare", name, ballot });
  node.expireIn({ type: "retry", name }, node.config.retry);
};

/** Records an acceptor's reply. Returns whether a majority has now replied. */
const countResponse = ({ config }: PaxosNode, proposal: Proposal, from: string): boolean => {
  if (!proposal.answered.includes(from)) proposal.answered.push(from);
  return proposal.answered.length > config.nodes.length / 2;
};

const finish = (
  node: PaxosNode,
  name: string,
  result: Union<(typeof paxosSchema)["results"]>,
): void => {
  const { asked, late } = node.state.proposals[name];
  delete node.state.proposals[name];
  node.cancel({ type: "retry", name });
  for (const { request } of result.type === "chosen" ? [...asked, ...late] : asked)
    node.reply(request, result);
  if (result.type === "undecided" && late.length > 0) beginBallot(node, name, late, 0);
};
