// `quorate/crdt`: replicated data types. Their states, or their operations, can arrive in any order, any number of times.

export type { Operation, Replica, Updated } from "./by-operations.ts";
export { type GCounter, gCounter } from "./g-counter.ts";
export { type LwwRegister, lwwRegister } from "./lww-register.ts";
export {
  type OpCounter,
  type OpRegister,
  type OpSequence,
  type OpSet,
  opCounter,
  opRegister,
  opSequence,
  opSet,
} from "./operation-types.ts";
export { type OrSet, orSet } from "./or-set.ts";
export { type PnCounter, pnCounter } from "./pn-counter.ts";
export { type Item, type ItemId, type Sequence, sequence } from "./sequence.ts";
export {
  type Entry as TextEntry,
  type Submission as TextSubmission,
  type TextServer,
  type TextSite,
  textServer,
  textSite,
  type Update as TextUpdate,
} from "../operational-transform.ts";
