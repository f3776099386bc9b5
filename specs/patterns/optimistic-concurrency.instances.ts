// Instances that compare the version before the update or in it, at two isolation levels.
import { instancesOf, mutant } from "../language/index.ts";
import { optimisticConcurrency } from "./optimistic-concurrency.ts";

export { optimisticConcurrency };

const instance = instancesOf(import.meta.url);

export const compareThenUpdate = instance(
  optimisticConcurrency,
  { editors: 2, conditionalUpdate: false, isolation: "readCommitted" },
  { name: "compare-then-update", expect: { verdict: "violated", breaks: "noLostUpdate", states: 34, generated: 45, depth: 9 } },
);
export const fixed = instance(
  optimisticConcurrency,
  { editors: 2, conditionalUpdate: true, isolation: "readCommitted" },
  { name: "fixed", expect: { states: 19, generated: 25, depth: 7 } },
);
export const snapshot = instance(
  optimisticConcurrency,
  { editors: 2, conditionalUpdate: false, isolation: "snapshotIsolation" },
  { name: "fixed-by-snapshot", expect: { states: 34, generated: 47, depth: 9 } },
);
export const larger = instance(
  optimisticConcurrency,
  { editors: 4, conditionalUpdate: true, isolation: "readCommitted" },
  { name: "fixed-larger", expect: { states: 997, generated: 2181, depth: 13 } },
);

const { keys: Editor } = fixed.spec.state.editor;

export const ignoresFailure = mutant(snapshot, "a failed commit is reported as saved", {
  actions: {
    commit: {
      effect: (_, me) => {
        me.db.tryCommit();
        me.goto("done");
      },
    },
  },
  breaks: "noLostUpdate",
  after: 8,
});
export const keepsOldCopy = mutant(fixed, "a retry does not load the document again", {
  actions: { retry: { effect: (_, me) => me.goto("update") } },
  breaks: "allSaved",
  after: 6,
});
export const locksOnLoad = mutant(fixed, "the document is locked while it is edited", {
  actions: {
    load: {
      guard: (_, me) => me.db.canLock("documents", "readme"),
      effect: (_, me) => {
        me.loaded = me.db.selectForUpdate("documents", "readme");
      },
    },
  },
  breaks: "conflictDetected",
});
export const keepsVersion = mutant(fixed, "a save does not raise the version", {
  actions: {
    update: {
      effect: (_, me) => {
        const { version, edits } = me.loaded;
        if (me.db.select("documents", "readme").version !== version) return me.goto("retry");
        me.db.update("documents", "readme", { version, edits: Editor.filter((e) => e === me.id || edits.includes(e)) });
      },
    },
  },
  breaks: "noLostUpdate",
  also: ["conflictDetected"],
  after: 6,
});
