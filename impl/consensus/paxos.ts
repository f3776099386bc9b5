/**
 * Single-decree Paxos: for each name the nodes choose one of the values that are proposed, once and for all. It needs a majority of the
 * nodes, and no leader.
 *
 * Source:     Lamport, "Paxos Made Simple", 2001, section 2.
 * Spec:       specs/consensus/paxos.ts, for one name.
 * Simplified: Each node is proposer, acceptor and learner. It learns a value by a ballot of its own. Names are kept for ever.
 */
import { dictionary, interval, name as nameOf, text } from "../kit/fields.ts";
import { inParts, type Node, protocol, type RequestId } from "../kit/protocol.ts";
import { schema, type Union } from "../kit/schema.ts";
import { type Ballot, ballot, isBefore, isSame, ZERO_BALLOT } from "./ballot.ts";

const name = nameOf().describe("what is to be decided");
const value = text(65_536);

const paxosSchema = schema({
  config: {
    retry: interval(150, 450).describe(
      "milliseconds after which a proposer begins a greater ballot",
    ),
  },
  messages: {
    Prepare: { name, ballot },
    Promise: { name, ballot, voted: ballot, value: value.nullable() },
    Accept: { name, ballot, value },
    Accepted: { name, ballot },
    /** A greater ballot was promised. */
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

/** A client. One that only wants to learn has no value. */
interface ClientRequest {
  readonly request: RequestId;
  readonly value: string | null;
}

interface Proposal {
  readonly ballot: Ballot;
  /** Clients that asked before the ballot began, and since. The promises may be older than the questions of the latter. */
  readonly asked: ClientRequest[];
  readonly late: ClientRequest[];
  phase: "prepare" | "accept";
  answered: string[];
  /** The latest vote that was reported; then what is proposed. */
  latest: { readonly voted: Ballot; readonly value: string | null };
  /** The greatest round that it has heard of. */
  heard: number;
}

export interface PaxosState {
  /** On disk. */
  acceptors: Record<string, Acceptor>;
  // Lost in a crash.
  proposals: Record<string, Proposal>;
  chosen: Record<string, string>;
}
type PaxosNode = Node<typeof paxosSchema, PaxosState>;

export const paxos = protocol(
  { name: "paxos", version: 1, schema: paxosSchema, repeatable: true },
  {
    initial: (): PaxosState => ({
      acceptors: dictionary(),
      proposals: dictionary(),
      chosen: dictionary(),
    }),

    apply: {
      Promised: (state, { name, ballot }) => {
        state.acceptors[name] = { ...getAcceptor(state, name), promised: ballot };
      },
      Voted: (state, { name, ballot, value }) => {
        // The vote of a checkpoint may be older than the last promise.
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
          proposal.latest.value ?? proposal.asked.find((one) => one.value !== null)?.value ?? null;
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
      // To begin again at once would let two proposers keep each other from ever finishing.
      Conflict: ({ state }, { name, promised }) => {
        const proposal = state.proposals[name];
        if (proposal !== undefined) proposal.heard = Math.max(proposal.heard, promised.round);
      },
    },

    expire: {
      retry: (node, { name }) => {
        const { asked, late, heard } = node.state.proposals[name];
        beginBallot(node, name, [...asked, ...late], heard);
      },
    },
    standing: ({ acceptors, proposals }) => ({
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

const beginBallot = (
  node: PaxosNode,
  name: string,
  asked: ClientRequest[],
  heard: number,
): void => {
  const ballot = {
    round: Math.max(getAcceptor(node.state, name).promised.round, heard) + 1,
    leader: node.self,
  };
  // On disk before anybody hears of it: after a crash this node must not lead the same ballot again.
  node.append({ type: "Promised", name, ballot });
  const latest = { voted: ZERO_BALLOT, value: null };
  node.state.proposals[name] = {
    ballot,
    asked,
    late: [],
    phase: "prepare",
    answered: [],
    latest,
    heard,
  };
  node.sendAll(node.config.nodes, { type: "Prepare", name, ballot });
  node.expireIn({ type: "retry", name }, node.config.retry);
};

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
