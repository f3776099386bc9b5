// Instances with three servers: with false suspicions, with crashes, and with an unreplicated view server that crashes.
import { instancesOf, mutant } from "../../language/index.ts";
import { primaryBackup } from "./primary-backup-faults.ts";

export { primaryBackup };

const instance = instancesOf(import.meta.url);

/** The view server can replace any server at any time, even though none has crashed. */
export const suspicious = instance(
  primaryBackup,
  { servers: 3, clients: [["write"], ["read"]], views: 3 },
  { name: "suspicious", expect: { states: 24_174, generated: 63_489, depth: 18 } },
);
export const crash = instance(
  primaryBackup,
  { servers: 3, clients: [["write", "read"]], views: 3, exact: true, faults: 1, viewServers: 3, viewFaults: 1 },
  { name: "crash", expect: { states: 372, generated: 783, depth: 14 } },
);
/** An unreplicated view server is a single point of failure: if it and the primary crash, clients get no more replies. */
export const loneViewServer = instance(
  primaryBackup,
  { servers: 3, clients: [["write"]], views: 3, exact: true, faults: 1, viewServers: 1, viewFaults: 1 },
  { name: "lone-view-server", expect: { verdict: "violated", breaks: "answered", states: 188, generated: 330, depth: 11 } },
);

/** Refines the replicated log, while the view server replaces any server at any time. */
export const refined = instance(
  primaryBackup,
  { servers: 3, clients: [["write"], ["read"]], views: 3, refines: true },
  { name: "refined", expect: { states: 28_590, generated: 72_221, depth: 18 } },
);

const [first] = crash.spec.state.server.keys.values;

/** The backup crashes, and then its replacement, before it has the state. The primary is up, but never answers again. */
export const secondCrash = instance(
  primaryBackup,
  { servers: 3, clients: [["write"]], views: 4, exact: true, faults: 2 },
  {
    name: "second-crash",
    allow: { primaryStaysUp: (_before, _after, { name, args }) => name !== "crash" || args.p !== first },
    outOfReach: ["promoted"],
    expect: { verdict: "violated", breaks: "answered", states: 145, generated: 297, depth: 13 },
  },
);
/** Any two servers crash, but the second only after a new view has replaced the first, and is acknowledged. */
export const oneAtATime = instance(
  primaryBackup,
  { servers: 3, clients: [["write", "read"]], views: 4, exact: true, faults: 2 },
  {
    name: "one-at-a-time",
    allow: {
      repairedFirst: ({ viewServer: { view, isAcknowledged }, server }, _after, { name }) =>
        name !== "crash" || (isAcknowledged && [view.primary, view.backup].every((p) => p === null || server[p].up)),
    },
    expect: { states: 736, generated: 1_318, depth: 17 },
  },
);

/** The first primary starts without a backup, and the view server can replace any server at any time. */
export const startsAlone = instance(
  primaryBackup,
  { servers: 3, clients: [["write", "read"]], views: 3, startsAlone: true },
  { name: "starts-alone", expect: { states: 2_150, generated: 5_254, depth: 17 } },
);
/** The first backup crashes before it has the state. Nothing else fails, but the primary never answers again. */
export const firstCrash = instance(
  primaryBackup,
  { servers: 3, clients: [["write"]], views: 3, exact: true, faults: 1, startsAlone: true },
  {
    name: "first-crash",
    allow: { primaryStaysUp: (_before, _after, { name, args }) => name !== "crash" || args.p !== first },
    outOfReach: ["promoted"],
    expect: { verdict: "violated", breaks: "answered", states: 508, generated: 1_353, depth: 14 },
  },
);

/** Two clients that each write and read. */
export const twoEach = instance(
  primaryBackup,
  {
    servers: 3,
    clients: [
      ["write", "read"],
      ["write", "read"],
    ],
    views: 3,
  },
  { name: "two-each", default: false, expect: { states: 499_082, generated: 1_331_121, depth: 24 } },
);

const [, read] = suspicious.spec.state.operation.keys.values;

export const doesNotWait = mutant(suspicious, "the view server does not wait for the primary's acknowledgement", {
  actions: { changeView: { guard: { acknowledged: () => true } } },
  breaks: "onePrimaryServes",
  after: 3,
  also: ["singleCopy", "viewWaits"],
});
export const readsAlone = mutant(suspicious, "a primary answers reads without its backup", {
  actions: {
    answer: {
      guard: {
        accepted: (s, { p, op }) => op === read || s.server[p].view.backup === null || s.server[p].accepted === op,
      },
    },
  },
  breaks: "singleCopy",
  after: 6,
});
export const acknowledgesEarly = mutant(suspicious, "a primary acknowledges a view before its backup has the state", {
  actions: { acknowledgeView: { guard: { ready: () => true } } },
  breaks: "viewWaits",
  after: 4,
  also: ["singleCopy"],
});
export const promotesSpare = mutant(suspicious, "a spare becomes the primary", {
  actions: { changeView: { guard: { hasState: () => true } } },
  breaks: "singleCopy",
  after: 7,
  also: ["onePrimaryServes"],
});
export const obeysOldPrimary = mutant(suspicious, "a backup accepts an operation from the primary of an earlier view", {
  actions: { forward: { guard: { answered: () => true } } },
  breaks: "singleCopy",
  after: 7,
});
export const keepsDeadPrimary = mutant(crash, "the view server need not change the view", {
  fairness: { learnView: "weak", giveState: "weak", forward: "weak", answer: "weak" },
  breaks: "answered",
  after: 3,
});
export const neverAnswers = mutant(crash, "a primary never answers", {
  actions: { answer: { when: false } },
  breaks: "allAnswered",
  also: ["promoted", "answered"],
});
export const neverPromotes = mutant(suspicious, "the backup is never promoted", {
  actions: { changeView: { guard: { hasState: (s, { primary }) => s.viewServer.view.primary === primary } } },
  breaks: "promoted",
});
export const answersAlone = mutant(refined, "a replaced primary answers without its backup", {
  actions: { answer: { guard: { accepted: () => true } } },
  breaks: "replicatedLog",
  after: 6,
  also: ["singleCopy"],
});
export const namesDeadBackup = mutant(oneAtATime, "the view server may name a crashed server as the backup", {
  actions: {
    changeView: {
      guard: {
        needed: ({ server, viewServer: { view } }, { primary }) =>
          server[primary].up && [view.primary, view.backup].some((p) => p !== null && !server[p].up),
      },
    },
  },
  breaks: "answered",
  after: 5,
});
