/**
 * Why three-phase commit does not block, and what that depends on.
 *
 * The protocol is that of three-phase-commit.ts. No site commits while one that is up is uncertain. So the survivors of any crash
 * can decide among themselves, and their decision is one that Transaction Commit allows.
 *
 * Two changes break it. If the network splits, each side takes the other for crashed, and one may commit while the other aborts.
 * If sites decide alone on a timeout, a crash between two pre-commits is enough.
 *
 * Source:     Skeen, "Nonblocking Commit Protocols", SIGMOD 1981; Bernstein, Hadzilacos and Goodman, "Concurrency Control and
 *             Recovery in Database Systems", 1987, section 7.5.
 * Simplified: The network splits once and does not heal: decisions are final, so healing would mend nothing.
 */
import { weakFor } from "../../fairness.ts";
import { eventually, type Id, implies, instance, type Read, refinement, spec, subsets, when } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { given } from "../given.ts";
import { transactionCommit } from "../transaction-commit.ts";
import { plainThreePhaseCommit } from "./three-phase-commit.ts";

export interface ThreePhaseCommit {
  readonly participants: number;
  /** The network can split into two sides, each of which takes the other for crashed. */
  readonly partitions?: boolean;
  /** In place of a new coordinator: who misses the old one aborts if it is uncertain, and commits if it has pre-committed. */
  readonly alone?: boolean;
  /** A site may still vote after it has turned to a new coordinator, who ignores votes. */
  readonly lateVotes?: boolean;
  /** Whether it is checked that everybody comes to a decision. */
  readonly live?: boolean;
}

export const threePhaseCommit = (constants: ThreePhaseCommit) => {
  const { partitions = false, alone = false, lateVotes = false, live = false } = constants;
  const plain = plainThreePhaseCommit(constants);
  const { takeOver, reportState, commitAsOthers, preCommitAgain, abortAll, crash, ...phases } = plain.actions;
  const Site = plain.state.site.keys;
  const [first, ...Participants] = Site.values;
  const problem = instance(transactionCommit, { resourceManagers: constants.participants });
  const { keys: ResourceManager } = problem.spec.state.rm;
  type S = Read<typeof plain.state>;
  type Site = Id<"site">;

  const isDecided = (s: S, one: Site) => s.site[one].state === "committed" || s.site[one].state === "aborted";
  const someUncertain = (s: S) => Site.some((one) => s.site[one].up && s.site[one].state === "uncertain");
  const noneCommitted = (s: S) => Site.every((one) => s.site[one].state !== "committed");
  const allDecided = (s: S) => Site.every((one) => !s.site[one].up || isDecided(s, one));

  /** With late votes, a participant hears the request to vote whoever its coordinator is. */
  const late = given(lateVotes, () => ({ hears: (s: S, { site }: { site: Site }) => s.site[site].up && site !== first }));

  const nonBlocking = spec({
    name: "three-phase-commit",

    state: plain.state,

    init: initOf(plain),

    actions: {
      ...phases,

      voteYes: { ...phases.voteYes, guard: { ...phases.voteYes.guard, ...late } },

      voteNo: { ...phases.voteNo, guard: { ...phases.voteNo.guard, ...late } },

      // What those do who miss the coordinator.

      ...given(!alone, () => ({ takeOver, reportState, commitAsOthers, preCommitAgain, abortAll })),

      decideAlone: {
        when: alone,
        params: { site: Site },
        by: "site",
        guard: {
          isUndecided: (s, { site }) => !isDecided(s, site),
          missesFirst: (s, { site }) => s.site[site].up && (!s.site[first].up || s.site[site].apart),
        },
        effect: (s, { site }) => {
          s.site[site].state = s.site[site].state === "preCommitted" ? "committed" : "aborted";
        },
      },

      // The environment.

      crash,

      partition: {
        when: partitions,
        environment: true,
        params: { side: subsets(Site) },
        guard: (s, { side }) => side.length > 0 && !side.includes(first) && Site.every((one) => !s.site[one].apart),
        effect: (s, { side }) => {
          for (const one of side) s.site[one].apart = true;
        },
      },
    },

    invariants: {
      /** What makes it non-blocking: while a site that is up is uncertain, nobody has committed, so that it may abort. */
      uncertainMayAbort: when(!partitions && !alone, implies(someUncertain, noneCommitted)),
    },

    steps: {
      decisionIsFinal: (before, after) =>
        Site.every((one) => !isDecided(before, one) || after.site[one].state === before.site[one].state),
    },

    // Whoever can take a step of the protocol takes it at last.
    fairness: {
      canCommit: "weak",
      preCommit: "weak",
      abort: "weak",
      ...weakFor(["site"], ["voteYes", "receivePreCommit", "commit", "receiveCommit", "receiveAbort"]),
      ...given(!alone, () => weakFor(["site"], ["takeOver", "reportState", "commitAsOthers", "preCommitAgain", "abortAll"])),
    },

    liveness: {
      /** Whoever crashes, and whenever: all others come to a decision. */
      decides: when(live, eventually(allDecided)),
    },

    witnesses: {
      /** The first coordinator crashes before it commits, and the participants commit without it. */
      commitsWithoutFirst: (s) =>
        s.site[first].state === "preCommitted" && Participants.every((one) => s.site[one].state === "committed"),
    },

    terminal: allDecided,

    refines: {
      /** The participants go through the states that Transaction Commit allows them. The coordinator is not one of them. */
      transactionCommit: refinement(problem, (s) => ({
        rm: (rm) => {
          const { state } = s.site[Participants[ResourceManager.values.indexOf(rm)]];
          return { state: state === "uncertain" || state === "preCommitted" ? "prepared" : state };
        },
      })),
    },
  });

  return variantOf(plain, nonBlocking);
};
