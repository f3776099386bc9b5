// `quorate/clocks`: logical clocks, and a physical clock with a known uncertainty.
export { type HybridStamp, hybridClock } from "../clocks/logical-clocks/hybrid-clock.ts";
export { type LamportStamp, lamportClock } from "../clocks/logical-clocks/lamport-clock.ts";
export { type VectorStamp, vectorClock } from "../clocks/logical-clocks/vector-clock.ts";
export {
  type Interval,
  type UncertainClock,
  type UncertainClockOptions,
  uncertainClock,
} from "../clocks/uncertain-clock.ts";
