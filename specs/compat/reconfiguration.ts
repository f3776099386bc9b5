// Reconfiguration in Multi-Paxos: which acceptors decide each slot. A command can replace the acceptors. It takes effect a
// fixed number of slots later, and a leader proposes no further ahead than that, so it always knows which acceptors to contact.
import { type Domain, oneOf, subsets } from "../language/index.ts";

/** The second half of the acceptors replaces the first, `delay` slots after the command. Without a delay all are members. */
export const reconfiguration = <A>(Acceptor: Domain<A>, Slot: Domain<number>, delay: number | undefined) => {
  const majoritiesOf = (members: readonly A[]) =>
    subsets(Acceptor).values.filter((some) => some.length * 2 > members.length && some.every((acc) => members.includes(acc)));
  const half = Acceptor.size / 2;

  return {
    Members: oneOf("first", "second"),
    Quorums: {
      first: majoritiesOf(delay === undefined ? Acceptor.values : Acceptor.values.slice(0, half)),
      second: majoritiesOf(Acceptor.values.slice(half)),
    },
    /** The earlier slots whose commands determine the configuration of this slot. */
    slotsThatMatterTo: (slot: number) => Slot.filter((earlier) => earlier + (delay ?? Slot.size) <= slot),
  };
};
