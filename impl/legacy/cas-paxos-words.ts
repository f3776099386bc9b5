export type {
  Ballot,
  CasPaxosNode,
  CasPaxosState,
  Change,
  Proposal,
  Register,
} from "../consensus/cas-paxos.ts";
export { ballot, isBefore, none, registerOf, words } from "../consensus/cas-paxos.ts";
export type { Joining } from "../kit/rejoining.ts";
