// Small instances of the spec in which long runs of primary-backup are followed, and mutants that its properties catch.
import { instancesOf, mutant } from "../../language/index.ts";
import { primaryBackupOnDisk } from "./primary-backup-on-disk.ts";

export { primaryBackupOnDisk };

const instance = instancesOf(import.meta.url);

export const twoServers = instance(
  primaryBackupOnDisk,
  { servers: 2, views: 2, operations: 1, values: 2 },
  { name: "two-servers", symmetry: true, expect: { states: 2_102, generated: 9_022, depth: 16 } },
);
export const spare = instance(
  primaryBackupOnDisk,
  { servers: 3, views: 2, operations: 1, values: 2 },
  { name: "spare", symmetry: true, expect: { states: 7_769, generated: 47_218, depth: 17 } },
);
/** A primary forwards a second operation before the first is accepted. */
export const twoOperations = instance(
  primaryBackupOnDisk,
  { servers: 3, views: 2, operations: 2, values: 2 },
  { name: "two-operations", default: false, symmetry: true, expect: { states: 60_625, generated: 384_734, depth: 22 } },
);
/** A view can be replaced before it is acknowledged, and its state transfer can arrive late. */
export const threeViews = instance(
  primaryBackupOnDisk,
  { servers: 3, views: 3, operations: 1, values: 2 },
  { name: "three-views", default: false, symmetry: true, expect: { states: 444_968, generated: 2_975_617, depth: 23 } },
);

// Instances that refine the replicated log.

export const refined = instance(
  primaryBackupOnDisk,
  { servers: 2, views: 2, operations: 1, values: 2, refines: true },
  { name: "refined", symmetry: true, expect: { states: 2_134, generated: 9_150, depth: 16 } },
);
/** A spare takes the place of a server that has failed. */
export const refinedSpare = instance(
  primaryBackupOnDisk,
  { servers: 3, views: 2, operations: 1, values: 2, refines: true },
  { name: "refined-spare", symmetry: true, expect: { states: 7_889, generated: 47_922, depth: 17 } },
);
/** Three views and two operations. To stay small, nobody restarts, and the two servers take turns as the primary. */
export const failback = instance(
  primaryBackupOnDisk,
  { servers: 2, views: 3, operations: 2, values: 2, refines: true },
  {
    name: "failback",
    symmetry: true,
    deadlockAllowed: "the views have run out",
    allow: {
      noRestarts: (_before, _after, { name }) => name !== "restart",
      turns: ({ view, viewServer: { latest } }, _after, { name, args }) =>
        name !== "changeView" || latest === 0 || args.primary !== view[latest].primary,
    },
    expect: { states: 45_957, generated: 219_886, depth: 24 },
  },
);

/** A new backup can lack more than the next operation. */
export const lateBackup = instance(
  primaryBackupOnDisk,
  { servers: 2, views: 2, operations: 2, values: 1, refines: true },
  { name: "late-backup", symmetry: true, expect: { states: 3_698, generated: 16_476, depth: 21 } },
);

/** Clients submit two operations, and may retry them with the next primary. */
export const requests = instance(
  primaryBackupOnDisk,
  { servers: 2, views: 2, operations: 2, values: 2, refines: true, requests: true },
  { name: "requests", symmetry: true, expect: { states: 17_112, generated: 82_640, depth: 25 } },
);

// Servers lose their state, as they do when they have no disk.

const deadlockAllowed = "the views have run out, and the primary has lost its state";

export const stateLoss = instance(
  primaryBackupOnDisk,
  { servers: 2, views: 2, operations: 1, values: 2, stateLoss: true, refines: true },
  { name: "state-loss", deadlockAllowed, symmetry: true, expect: { states: 10_764, generated: 64_157, depth: 18 } },
);
/** A backup can miss one operation and accept the next. To stay small, a server restarts only without its state. */
export const stateLossGap = instance(
  primaryBackupOnDisk,
  { servers: 2, views: 2, operations: 2, values: 2, stateLoss: true, refines: true },
  {
    name: "state-loss-gap",
    deadlockAllowed,
    symmetry: true,
    allow: { noDisks: (_before, _after, { name }) => name !== "restart" },
    expect: { states: 54_066, generated: 324_467, depth: 24 },
  },
);
export const stateLossThreeViews = instance(
  primaryBackupOnDisk,
  { servers: 2, views: 3, operations: 1, values: 2, stateLoss: true, refines: true },
  {
    name: "state-loss-three-views",
    deadlockAllowed,
    default: false,
    symmetry: true,
    expect: { states: 348_074, generated: 2_162_637, depth: 24 },
  },
);

const always = () => true;

export const promotesSpare = mutant(twoServers, "a server without the state becomes the primary", {
  actions: { changeView: { guard: { hasState: always } } },
  breaks: "singleCopy",
  after: 11,
  also: ["answeredSurvives"],
});
export const acknowledgesEarly = mutant(twoServers, "a view is acknowledged before its backup has the state", {
  actions: { acknowledgeView: { guard: { backupHasState: always } } },
  breaks: "answeredSurvives",
  after: 8,
});
export const executesAlone = mutant(twoServers, "a primary does not wait for its backup", {
  actions: { execute: { guard: { accepted: always } } },
  breaks: "answeredSurvives",
  after: 7,
  also: ["singleCopy"],
});
export const servesEarly = mutant(twoServers, "a primary serves before its view is acknowledged", {
  actions: { forward: { guard: { acknowledged: always } }, answer: { guard: { acknowledged: always } } },
  breaks: "answeredSurvives",
  after: 7,
  also: ["singleCopy"],
});
export const keepsView = mutant(twoServers, "a restarted primary continues in its view", {
  actions: {
    restart: {
      effect: (s, { p }) => {
        if (s.server[p].forwarded !== null) s.server[p].forwarded = s.server[p].log.length;
      },
    },
  },
  breaks: "answeredSurvives",
  after: 10,
  also: ["singleCopy"],
});
export const neverReplaced = mutant(twoServers, "the primary is never replaced", {
  actions: { changeView: { guard: { hasState: (s, { primary }) => (s.view[1].primary ?? primary) === primary } } },
  breaks: "takenOver",
});

export const answersAlone = mutant(refined, "a replaced primary answers without its backup", {
  actions: { execute: { guard: { accepted: always } } },
  breaks: "replicatedLog",
  after: 13,
  also: ["singleCopy", "answeredSurvives"],
});

export const acknowledgesOldView = mutant(refined, "a view is acknowledged after it was replaced", {
  actions: { acknowledgeView: { guard: { latest: (s, { v }) => v <= s.viewServer.latest } } },
  breaks: "replicatedLog",
  after: 12,
  also: ["singleCopy", "answeredSurvives"],
});

export const inventsOperation = mutant(requests, "a primary forwards another operation than the one that it was sent", {
  actions: { forward: { effect: (s, { p }) => requests.spec.actions.forward.effect(s, { p, op: 1 }) } },
  breaks: "replicatedLog",
  after: 7,
});

export const forwardsRetry = mutant(requests, "a primary looks for a retried operation only among those that it has executed", {
  actions: { forward: { guard: { notInLog: (s, { p, op }) => !s.server[p].log.includes(op) } } },
  breaks: "replicatedLog",
  after: 9,
});

export const executesRetry = mutant(requests, "a primary executes a retried operation again", {
  actions: { forward: { guard: { notInLog: always } } },
  breaks: "replicatedLog",
  after: 9,
});

export const reinstallsState = mutant(twoServers, "a duplicate of the state transfer undoes later operations", {
  actions: { installState: { guard: { later: (s, { p, v }) => v >= s.server[p].view && v <= s.viewServer.latest } } },
  breaks: "answeredSurvives",
  after: 9,
  also: ["singleCopy"],
});

export const servesWithoutState = mutant(stateLoss, "a server that has lost its state becomes the primary", {
  actions: { enterView: { guard: { keptState: always } } },
  breaks: "answeredSurvives",
  after: 8,
  also: ["singleCopy", "replicatedLog"],
});

export const neverReinstalls = mutant(stateLossGap, "a backup never receives a duplicate of the state transfer", {
  actions: { installState: { guard: { notStale: (s, { p, v }) => v >= s.lostIn[p] && s.view[v].stored === null } } },
  breaks: "acceptsAfterGap",
});
