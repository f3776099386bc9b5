/**
 * The numbers that a service issues across restores: fencing tokens, versions, and the numbers of
 * the commit coordinator's transactions. It is the rule of impl/kit/restored-numbers.ts.
 *
 * A backup does not know what was issued after it, and two restores of it do not know of each other.
 * Only the time orders them. So the first number after a restore comes from the clock.
 *
 * Each number here is also a transaction, which may commit. A participant that is still prepared
 * asks the coordinator for the outcome, and aborts unless that is `committed` or `never-begun`.
 *
 * Assumed:    A service issues at most `RATE` numbers in a tick, a restore takes a tick, and the
 *             clock is not set back.
 * Simplified: One cluster runs at a time, and is one node. There is one file, which each backup
 *             replaces. Aborted transactions are forgotten at once.
 */
import {
  boolean,
  instance,
  mutant,
  type Read,
  range,
  record,
  setOf,
  spec,
  type Write,
} from "../../../specs/language/index.ts";

const RATE = 2;
const MAX_TIME = 3;
const MAX_ISSUED = 4;
const MAX_RESTORES = 2;

/** The mutants skip further than the rule does. */
const Counter = range(0, 24);

const Service = record({
  /** The last number that was issued or skipped. */
  last: Counter,
  /** Set from a restore until the next number. */
  isRestored: boolean,
  undecided: setOf(Counter),
  committed: setOf(Counter),
  /** The numbers whose outcome only another cluster can know. */
  skipped: setOf(Counter),
});

const state = {
  service: Service,
  file: Service,
  time: range(0, MAX_TIME),
  issuedInTick: range(0, RATE),
  issued: range(0, MAX_ISSUED),
  restores: range(0, MAX_RESTORES),
  /** The number that any cluster issued last. */
  latest: Counter,
  /** The transactions that some cluster has committed, and for which a participant is prepared. */
  unfinished: setOf(Counter),
};
type State = Write<typeof state>;

const copyService = (from: Read<typeof state>["service"], to: State["service"]): void => {
  to.last = from.last;
  to.isRestored = from.isRestored;
  for (const field of ["undecided", "committed", "skipped"] as const) {
    to[field].clear();
    for (const n of from[field]) to[field].add(n);
  }
};

const tick = (s: State): void => {
  s.time++;
  s.issuedInTick = 0;
};

const loadFile = (s: State): void => {
  tick(s);
  s.restores++;
  copyService(s.file, s.service);
  s.service.isRestored = true;
};

/** The old cluster may have committed what was undecided at the backup. */
const restore = (s: State): void => {
  loadFile(s);
  for (const n of s.file.undecided) s.service.skipped.add(n);
  s.service.undecided.clear();
};

const skipToTime = (last: number, time: number): number => Math.max(last, time * RATE);

const issue = (s: State, skip = skipToTime, recordsSkipped = true): void => {
  const { service } = s;
  if (service.isRestored) {
    const end = skip(service.last, s.time);
    if (recordsSkipped) for (let n = service.last + 1; n <= end; n++) service.skipped.add(n);
    service.last = end;
    service.isRestored = false;
  }
  s.latest = ++service.last;
  service.undecided.add(service.last);
  s.issued++;
  s.issuedInTick++;
};

const getOutcome = ({ service }: Read<typeof state>, n: number) => {
  if (service.committed.has(n)) return "committed";
  if (service.undecided.has(n)) return "undecided";
  return n > service.last || service.skipped.has(n) ? "never-begun" : "forgotten";
};

const EMPTY = { last: 0, isRestored: false, undecided: [], committed: [], skipped: [] };

const restoredNumbers = () =>
  spec({
    name: "restored-numbers",
    state,
    init: {
      service: EMPTY,
      file: EMPTY,
      time: 0,
      issuedInTick: 0,
      issued: 0,
      restores: 0,
      latest: 0,
      unfinished: [],
    },
    actions: {
      tick: { guard: (s) => s.time < MAX_TIME, effect: (s) => tick(s) },
      issue: {
        guard: (s) => s.issued < MAX_ISSUED && s.issuedInTick < RATE,
        effect: (s) => issue(s),
      },
      /** One unfinished transaction at a time is enough, since they do not affect each other. */
      commit: {
        params: { n: Counter },
        guard: (s, { n }) => s.service.undecided.has(n) && s.unfinished.size === 0,
        effect: (s, { n }) => {
          s.service.undecided.delete(n);
          s.service.committed.add(n);
          s.unfinished.add(n);
        },
      },
      abort: {
        params: { n: Counter },
        guard: (s, { n }) => s.service.undecided.has(n),
        effect: (s, { n }) => {
          s.service.undecided.delete(n);
        },
      },
      /** The last participant commits, and the coordinator forgets the transaction. */
      finish: {
        params: { n: Counter },
        guard: (s, { n }) => s.service.committed.has(n),
        effect: (s, { n }) => {
          s.service.committed.delete(n);
          s.unfinished.delete(n);
        },
      },
      backUp: { effect: (s) => copyService(s.service, s.file) },
      restore: {
        guard: (s) => s.restores < MAX_RESTORES && s.time < MAX_TIME,
        effect: (s) => restore(s),
      },
    },
    invariants: {
      /** An undecided transaction would be aborted at its deadline. */
      commitsStand: (s) =>
        [...s.unfinished].every((n) => ["committed", "never-begun"].includes(getOutcome(s, n))),
    },
    steps: {
      numbersRise: (before, after, { name }) => name !== "issue" || after.latest > before.latest,
    },
    witnesses: {
      issuesAfterTwoRestores: (s) => s.restores === 2 && !s.service.isRestored,
      skipsACommit: (s) => [...s.unfinished].some((n) => s.service.skipped.has(n)),
    },
  });

export const rule = instance(restoredNumbers, {}, { deadlockAllowed: "a backup changes nothing" });

const skipsWith = (bug: string, skip: typeof skipToTime) =>
  mutant(rule, bug, {
    actions: { issue: { effect: (s) => issue(s, skip) } },
    breaks: "numbersRise",
    also: ["commitsStand"],
  });

export const mutants = [
  skipsWith("the numbers go on from the backup", (last) => last),
  // This also stands for a hash of the backup. It exceeds all that the first cluster can issue.
  skipsWith("a restore skips a fixed distance", (last) => last + MAX_ISSUED),
  skipsWith(
    "a restore skips by a hash of the time",
    (last, time) => last + MAX_ISSUED + (time % 2),
  ),
  skipsWith("a restore skips a fixed distance, and at least to the time", (last, time) =>
    skipToTime(last + MAX_ISSUED, time),
  ),
  skipsWith("the time counts for fewer numbers than a service can issue", (last, time) =>
    Math.max(last, time * (RATE - 1)),
  ),
  mutant(rule, "the clock is set back during a restore", {
    actions: {
      restore: {
        effect: (s) => {
          restore(s);
          s.time--;
        },
      },
    },
    breaks: "numbersRise",
    also: ["commitsStand"],
  }),
  mutant(rule, "skipped numbers count as forgotten", {
    actions: { issue: { effect: (s) => issue(s, skipToTime, false) } },
    breaks: "commitsStand",
  }),
  mutant(rule, "what was undecided at the backup stays undecided", {
    actions: { restore: { effect: (s) => loadFile(s) } },
    breaks: "commitsStand",
  }),
];
