// Operates whole clusters at random, heals their faults, and checks them against a model.
// operations.ts has what is done to a cluster, and checks.ts what must hold.
import fc from "fast-check";
import { test } from "vitest";
import { isLarge, seedCount } from "../../../large.ts";
import { anySequence, runSequence } from "./sequences.ts";

test("a cluster keeps its promises through any sequence of operations", () =>
  fc.assert(fc.asyncProperty(anySequence, runSequence), {
    numRuns: isLarge ? seedCount(60) : 10,
  }));
