// `quorate/hash-partitioning`: a store whose keys are spread over the nodes by their hash, and its router.
export { type Started, start } from "../kit/start.ts";
export { hashPartitioning } from "../partitioning/hash-partitioning/hash-partitioning.ts";
export {
  connectRouter,
  type Router,
  type SlotRange,
} from "../partitioning/hash-partitioning/router.ts";
export { slotOf } from "../partitioning/hash-partitioning/schema.ts";
export { RequestFailed } from "../runtime/tcp/request-failed.ts";
