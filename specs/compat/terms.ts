// Numbered terms, and a history of which node was the leader in each term.
import { ghost, type Id, type OrderedIds, type Read, range, setOf, tuple } from "../language/index.ts";

export const termsOf = (Node: OrderedIds<Id<"node">>, last: number) => {
  const Term = range(0, last);
  const history = ghost({ leaders: setOf(tuple(Term, Node)) });
  type State = Read<{ history: typeof history }>;

  return {
    Term,
    history,

    /** Whether a node was the leader in a later term than a lower-ranked node. */
    higherLedLater: (s: State) =>
      s.history.leaders.some(([term, n]) => s.history.leaders.some(([later, m]) => term < later && Node.precedes(n, m))),
  };
};
