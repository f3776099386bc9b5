// Consensus by voting in numbered ballots, without messages. Its guards and its invariant quantify
// over quorums. Source: Lamport, "The Part-Time Parliament" (1998), section 2.1.
import {
  ids,
  majorities,
  mapOf,
  optional,
  type Read,
  range,
  record,
  spec,
} from "../../../specs/language/index.ts";

interface VotingConstants {
  readonly acceptors: number;
  readonly ballots: number;
}

export const voting = ({ acceptors, ballots }: VotingConstants) => {
  const Acceptor = ids("acceptor", acceptors);
  const Value = ids("value", 2);
  const Ballot = range(0, ballots - 1);
  const Quorum = majorities(Acceptor);
  const state = {
    acceptor: mapOf(
      Acceptor,
      record({ promised: range(-1, ballots - 1), vote: mapOf(Ballot, optional(Value)) }),
    ),
  };
  type State = Read<typeof state>;
  type ValueId = (typeof Value.values)[number];

  /** No other value was chosen in an earlier ballot, or ever will be. */
  const isSafe = ({ acceptor }: State, ballot: number, value: ValueId) =>
    Quorum.some((quorum) => {
      if (!quorum.every((a) => acceptor[a].promised >= ballot)) return false;
      const latest = Ballot.values.findLast(
        (b) => b < ballot && quorum.some((a) => acceptor[a].vote[b] !== null),
      );
      return latest === undefined || quorum.some((a) => acceptor[a].vote[latest] === value);
    });
  const isChosen = ({ acceptor }: State, value: ValueId) =>
    Ballot.some((b) => Quorum.some((quorum) => quorum.every((a) => acceptor[a].vote[b] === value)));

  return spec({
    name: "voting",
    state,
    init: { acceptor: { promised: -1, vote: null } },
    actions: {
      promise: {
        params: { a: Acceptor, ballot: Ballot },
        guard: (s, { a, ballot }) => ballot > s.acceptor[a].promised,
        effect: (s, { a, ballot }) => {
          s.acceptor[a].promised = ballot;
        },
      },
      vote: {
        params: { a: Acceptor, ballot: Ballot, value: Value },
        guard: (s, { a, ballot, value }) =>
          s.acceptor[a].promised <= ballot &&
          s.acceptor[a].vote[ballot] === null &&
          Acceptor.every((other) => [null, value].includes(s.acceptor[other].vote[ballot])) &&
          isSafe(s, ballot, value),
        effect: (s, { a, ballot, value }) => {
          s.acceptor[a].promised = ballot;
          s.acceptor[a].vote[ballot] = value;
        },
      },
    },
    invariants: { agreement: (s) => Value.count((value) => isChosen(s, value)) <= 1 },
  });
};
