// Instances of three deadlock detection methods, mostly with two or three transactions at two sites, and their mutants.
import { type Id, instancesOf, mutant, type Read } from "../../language/index.ts";
import { deadlockDetection } from "./deadlock-detection.ts";

export { deadlockDetection };

const instance = instancesOf(import.meta.url);

/** t1 waits for t2 and t2 for t3 at the first site, and t3 for t1 at the second. */
const CIRCLE = { programs: ["w(x) w(y)", "w(y) w(z)", "w(z) w(x)"], sites: ["yz", "x"] };
const PAIR = { programs: ["w(x) w(y)", "w(y) w(x)"], sites: ["x", "y"] };

export const central = instance(
  deadlockDetection,
  { ...CIRCLE, detection: "central" },
  { name: "central", expect: { states: 231, generated: 722, depth: 12 } },
);
export const probes = instance(
  deadlockDetection,
  { ...CIRCLE, detection: "probes" },
  { name: "probes", expect: { states: 260, generated: 459, depth: 14 } },
);

/** Each site sees one edge of the cycle, so a probe has to be forwarded. */
export const threeSites = instance(
  deadlockDetection,
  { ...CIRCLE, sites: ["x", "y", "z"], detection: "probes" },
  { name: "three-sites", expect: { states: 260, generated: 459, depth: 14 } },
);
/** Without detection, the transactions stay deadlocked. */
export const circle = instance(
  deadlockDetection,
  { ...CIRCLE, detection: "none" },
  { name: "circle", expect: { verdict: "deadlocked", states: 23, generated: 34, depth: 5 } },
);

// Whichever of the three is the victim, the other two commit.
export const victim1 = instance(
  deadlockDetection,
  { ...CIRCLE, detection: "central", victim: 1 },
  { name: "victim-t1", expect: { states: 215, generated: 676, depth: 12 } },
);
export const victim2 = instance(
  deadlockDetection,
  { ...CIRCLE, detection: "central", victim: 2 },
  { name: "victim-t2", expect: { states: 215, generated: 676, depth: 12 } },
);
export const victim3 = instance(
  deadlockDetection,
  { ...CIRCLE, detection: "central", victim: 3 },
  { name: "victim-t3", expect: { states: 215, generated: 676, depth: 12 } },
);

/** A timeout may abort a waiting transaction even though the lock was about to be released. */
export const timeouts = instance(
  deadlockDetection,
  { ...PAIR, detection: "timeouts" },
  { name: "timeouts", expect: { verdict: "violated", breaks: "onlyDeadlocks", states: 12, generated: 13, depth: 4 } },
);

/** A phantom deadlock: a user aborts one transaction, and the central detector, using stale reports, aborts the other. */
export const phantom = instance(
  deadlockDetection,
  { ...PAIR, detection: "central", aborts: true },
  { name: "phantom", expect: { verdict: "violated", breaks: "onlyDeadlocks", states: 96, generated: 271, depth: 7 } },
);

export const larger = instance(
  deadlockDetection,
  { programs: ["w(x) w(y)", "w(y) w(z)", "w(z) w(u)", "w(u) w(x)"], sites: ["yz", "x", "u"], detection: "probes" },
  { name: "larger", expect: { states: 1_712, generated: 3_805, depth: 19 } },
);

/** The third transaction can wait for a cycle without being part of it. */
export const bystander = instance(
  deadlockDetection,
  { ...PAIR, programs: [...PAIR.programs, "w(x)"], detection: "central" },
  { name: "bystander", outOfReach: ["allDeadlocked"], expect: { states: 169, generated: 510, depth: 11 } },
);

/** t3 queues behind the deadlock of t1 and t2. Its probe can return after it has got its lock, and is then ignored. */
export const queued = instance(
  deadlockDetection,
  { ...PAIR, programs: [...PAIR.programs, "w(y)"], detection: "probes" },
  { name: "queued", outOfReach: ["allDeadlocked"], expect: { states: 406, generated: 675, depth: 16 } },
);

/**
 * A phantom deadlock without any user's abort. The probe of t3 passes through t2, which is then the victim of its deadlock with
 * t1. t3 gets the lock of t2, so t1 now waits for t3 and returns the old probe. t3 is aborted, although it waits only for t4.
 */
export const staleProbe = instance(
  deadlockDetection,
  { programs: [...PAIR.programs, "w(y) w(z)", "w(z)"], sites: ["x", "yz"], detection: "probes" },
  {
    name: "stale-probe",
    outOfReach: ["allDeadlocked"],
    expect: { verdict: "violated", breaks: "onlyDeadlocks", states: 1_569, generated: 3_453, depth: 12 },
  },
);

const { keys: Txn } = central.spec.state.txn;
/** The key that each transaction in the cycle locks last. */
const SECOND_KEY = new Map(Txn.values.map((t, i) => [t, ["y", "z", "x"][i]]));

export const remembersVictim = mutant(central, "the centre does not forget what it knew of the victim", {
  actions: {
    abortVictim: {
      effect: (s, { t }) => {
        s.txn[t].state = "aborted";
        for (const key of ["x", "y", "z"]) if (s.lock[key] === t) s.lock[key] = null;
      },
    },
  },
  breaks: "onlyDeadlocks",
  after: 7,
});

export const allPassOn = mutant(probes, "every transaction passes on every probe", {
  actions: { passOn: { guard: { fromLater: () => true } } },
  breaks: "onlyDeadlocks",
  after: 11,
});

export const abortsAfterGrant = mutant(queued, "a returning probe aborts a transaction that no longer waits", {
  actions: { abortSelf: { guard: { stillWaiting: () => true } } },
  breaks: "onlyDeadlocks",
  after: 10,
});

/**
 * Returns the transaction that `t` waits for. In `probesOnce`, the edge that closes the cycle appears after the probe has
 * passed.
 */
const waitsFor = (s: Read<typeof probes.spec.state>, t: Id<"t">) =>
  s.txn[t].state === "running" && s.txn[t].done === 1 ? s.lock[SECOND_KEY.get(t)!] : null;
export const probesOnce = mutant(probes, "a probe is sent once, and lost where the receiver does not wait yet", {
  actions: {
    probe: {
      guard: (s, { t }) => waitsFor(s, t) !== null && s.probes.where({ type: "Probe", from: t }).length === 0,
      effect: (s, { t }) => {
        let to = waitsFor(s, t);
        s.probes.add({ type: "Probe", from: t, to: to! });
        while (to !== null && Txn.values.indexOf(to) < Txn.values.indexOf(t)) {
          to = waitsFor(s, to);
          if (to !== null) s.probes.add({ type: "Probe", from: t, to });
        }
      },
    },
    passOn: { when: false },
  },
  breaks: "deadlocksEnd",
  after: 6,
  also: ["deadlock"],
});

export const silentSite = mutant(central, "a site need not report", {
  fairness: { lock: { weak: ["t"] }, commit: { weak: ["t"] }, abortVictim: "weak" },
  breaks: "deadlocksEnd",
  after: 3,
});

export const locksInOrder = mutant(central, "a transaction begins when no other is running", {
  actions: {
    lock: {
      guard: (s, { t }) =>
        s.txn[t].state === "running" &&
        s.txn[t].done < 2 &&
        Txn.every((other) => other === t || s.txn[other].state !== "running" || s.txn[other].done === 0),
    },
  },
  breaks: "allDeadlocked",
  also: ["othersCommit"],
});

export const neverCommits = mutant(central, "the last transaction does not commit", {
  actions: { commit: { guard: (s, { t }) => t !== Txn.values[2] && s.txn[t].done === 2 && s.txn[t].state === "running" } },
  breaks: "allCommit",
});

export const abortsAll = mutant(central, "the centre aborts every transaction of a cycle", {
  actions: {
    abortVictim: {
      effect: (s) => {
        for (const t of Txn) s.txn[t].state = "aborted";
        for (const key of ["x", "y", "z"]) s.lock[key] = null;
      },
    },
  },
  breaks: "othersCommit",
});

export const abortsBystander = mutant(bystander, "the centre aborts any transaction whose waiting leads to a cycle", {
  actions: {
    abortVictim: {
      guard: {
        cycleReported: (s, { t }) => {
          const { keys: Site, values: edges } = bystander.spec.state.reported;
          const waitsForever = (from: Id<"t"> | null, steps: number): boolean =>
            from !== null && (steps === 0 || Site.some((site) => waitsForever(s.reported[site][from], steps - 1)));
          return waitsForever(t, edges.keys.size);
        },
      },
    },
  },
  breaks: "onlyDeadlocks",
  after: 5,
});
