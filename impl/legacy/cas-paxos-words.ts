// Keeps the names that CASPaxos's schema module exported in earlier releases.
export type {
  Ballot,
  CasPaxosNode,
  CasPaxosState,
  Change,
  Proposal,
  Register,
} from "../consensus/cas-paxos.ts";
export {
  ballot,
  casPaxosSchema as words,
  getRegister as registerOf,
  isBefore,
  ZERO_BALLOT as none,
} from "../consensus/cas-paxos.ts";
export type { Joining } from "../kit/rejoining.ts";
