// Which acceptors decide about a slot of Multi-Paxos. A command can replace them. It takes effect some slots after its own, so
// that a leader always knows whom to ask: it does not propose further ahead than that.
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
    /** The slots whose commands decide who decides about this one. */
    slotsThatMatterTo: (slot: number) => Slot.filter((earlier) => earlier + (delay ?? Slot.size) <= slot),
  };
};
