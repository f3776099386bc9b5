// How much is run: what fits into a check of every commit, or with CONFORMANCE=large what takes an hour.
import { isLarge } from "../../../large.ts";

export { isLarge };

export const sizes = isLarge
  ? {
      seeds: 10_000,
      followed: 2_000,
      tapes: 5_000,
      killing: {
        seeds: 2_000,
        followed: 300,
        tapes: 1_000,
        shrinking: 1_000,
        shrinkingFollowed: 300,
      },
    }
  : {
      seeds: 60,
      followed: 10,
      tapes: 40,
      killing: { seeds: 150, followed: 12, tapes: 100, shrinking: 60, shrinkingFollowed: 20 },
    };
