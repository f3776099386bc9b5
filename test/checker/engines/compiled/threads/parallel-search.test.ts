import { expect, test } from "vitest";
import { createCompiledSearch } from "../../../../../checker/engines/compiled/compiled-search.ts";
import { buildModel } from "../../../../../checker/model/definition/build-model.ts";
import { twoPhaseCommit } from "../../../../../specs/commit/two-phase-commit.ts";
import { instance } from "../../../../../specs/language/index.ts";
import { ended, UNLIMITED } from "../summary.ts";
import { AT_ONCE, OneThread } from "./one-thread.ts";

const model = buildModel(instance(twoPhaseCommit, { resourceManagers: 3 }), ["consistent"]);

test.for([
  [20, 2],
  [200, 1],
])(
  "a young search that takes others from a queue of %i states on has %i threads",
  ([longQueue, threads]) => {
    const crew = new OneThread(model, 2, {
      ...AT_ONCE,
      minSteadyMs: Number.POSITIVE_INFINITY,
      longQueue,
    });
    const search = createCompiledSearch(model, undefined, crew);
    expect([ended(search, UNLIMITED, 0), search.states, search.threads?.threads]).toEqual([
      "exhausted",
      288,
      threads,
    ]);
  },
);

test.for([
  [20, 0, 2],
  [200, 0, 1],
  [20, 3_600_000, 1],
])(
  "one that takes others from a growing queue of %i states after %i ms has %i threads",
  ([growingQueue, growingMs, threads]) => {
    const pace = {
      ...AT_ONCE,
      minSteadyMs: Number.POSITIVE_INFINITY,
      growingQueue,
      growingMs,
    };
    const search = createCompiledSearch(model, undefined, new OneThread(model, 2, pace));
    expect([ended(search, UNLIMITED, 0), search.states, search.threads?.threads]).toEqual([
      "exhausted",
      288,
      threads,
    ]);
  },
);
