// A search that takes some steps at once must keep every outcome of the one that delays them too.
import { test } from "vitest";
import { compareEagerSteps, READ, WRITE } from "./sql-races.ts";

test("eager steps keep every outcome of a lost update", () =>
  compareEagerSteps([
    ["a", READ, WRITE],
    ["b", READ, WRITE],
  ]));
