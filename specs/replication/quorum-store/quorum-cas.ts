/**
 * A quorum register with compare-and-set: reads and writes use plain quorums, and only a compare-and-set pays for Paxos.
 *
 * A write queries R replicas, picks a higher version, and waits until W replicas have accepted it. A read returns the newest of
 * R copies, after writing it back to W replicas. A compare-and-set first claims a version. Each replica that promises it
 * reports its copy and rejects older copies from then on. The operation computes its outcome from the newest reported copy, and
 * stores it under the claimed version. Its quorum intersects all others, so no write can succeed between its read and its
 * write.
 *
 * A compare-and-set that is outbid after it has sent its value cannot tell whether a rival has built on that value. With
 * `lineage`, it finds out. Each claim continues the newest lineage that its quorum reports, which is the chain of claims before
 * it. The outbid operation claims again. If its earlier claim is in the lineage, it has won, and otherwise it compares afresh. A
 * plain write replaces a replica's copy, but not its lineage, so it does not hide who won. The sources have no lineages.
 *
 * The invariants say that the order of versions respects real time and keeps claims atomic, and `valuesFollowRequests` that each
 * version has the right value. With `refines`, linearizability itself is checked, from the clients' calls and replies alone. It
 * needs write-back and quorums that overlap.
 *
 * There is no network. A copy that was sent can reach any replica at any time, which covers retries, read repair and catch-up.
 * A coordinator acts on facts about replicas that stay true once they hold, so it does not matter when their replies arrive.
 *
 * Source:     Attiya, Bar-Noy and Dolev, "Sharing Memory Robustly in Message-Passing Systems", JACM 42(1), 1995, for reads and
 *             writes; Rystsov, "CASPaxos: Replicated State Machines without logs", 2018, for the promises.
 * Simplified: A version is one number, which stands for a counter and a writer. A replica reveals only what is on its disk, so
 *             its crash is no step, except that it forgets its lineage. A coordinator that crashes takes no more steps, or
 *             continues when the client retries.
 */

import { clientHistory, linearizableRegister } from "../../consensus/linearizable-register.ts";
import { expectOneOf } from "../../expect-one-of.ts";
import { casRegister } from "../../histories/cas-register.ts";
import { withdraw } from "../../histories/history.ts";
import { callOf } from "../../histories/register-history.ts";
import type { Id, Read, Write } from "../../language/index.ts";
import {
  boolean,
  ghost,
  ids,
  instance,
  listOf,
  mapOf,
  oneOf,
  range,
  record,
  refinement,
  setOf,
  spec,
  when,
  wideRange,
} from "../../language/index.ts";
import { observeClients } from "../../observe-clients.ts";
import { countUpTo, findVersion, insertVersion } from "../version-lists.ts";

/** A range cannot be larger. */
const MAX_OPERATIONS = 1_000_000;

type Kind = "get" | "put" | "cas";

export interface QuorumCas {
  readonly replicas: number;
  /** R: the number of replicas that a read or write queries. */
  readonly read: number;
  /** W: the number of replicas that must accept a write. */
  readonly write: number;
  /**
   * The number of replicas that must promise a claim (default: enough to overlap all other quorums). Lower it to model requests
   * that name smaller quorums than those for which the claims were sized.
   */
  readonly claim?: number;
  /** Whether a read waits until W replicas have accepted the copy that it returns (default: true). */
  readonly writeBack?: boolean;
  /** Whether a read may claim a version too, as it must if an abandoned claim blocks its write-back (default: true). */
  readonly readsClaim?: boolean;
  /** Whether claims record their lineage, so that an outbid compare-and-set can learn whether it won (default: false). */
  readonly lineage?: boolean;
  /** With `lineage`: whether replicas may restart, and so forget their lineage (default: false). */
  readonly restarts?: boolean;
  /** The number of operations, or the kind of each in the order in which they begin. */
  readonly operations: number | readonly Kind[];
  /** Operations may begin in any order of their numbers, so that each coordinator can number its own. */
  readonly anyOrder?: boolean;
  /**
   * How often a new operation may take the number of an earlier one, which is then abandoned (default: 0). This keeps the state
   * of a long run small. It has no effect with `refines`, which records each operation under its number.
   */
  readonly reuses?: number;
  readonly versions: number;
  /** The number of values besides 0, which means that the key is absent. */
  readonly values: number;
  /** Records calls and replies, and also checks that the protocol refines linearizable-register.ts. */
  readonly refines?: boolean;
}

/** A replica's copy, and each version that it has promised with the copy that it held then, oldest first. */
interface ReplicaState {
  readonly version: number;
  readonly promises: readonly { readonly version: number; readonly held: number }[];
}

/**
 * Whether a replica may acknowledge `version`: it has stored that copy or a newer one, and did so before it promised any later
 * version. Once true, this stays true.
 */
export const hasAccepted = ({ version: held, promises }: ReplicaState, version: number): boolean => {
  const first = countUpTo(promises, version);
  return (first < promises.length ? promises[first].held : held) >= version;
};

/** The last link of a claim's lineage, which is the chain of earlier claims whose outcomes it builds on. */
interface Link {
  readonly version: number;
  /** The claim before it. */
  readonly parent: number;
  /** The lineage says nothing about claims up to this version, because a replica forgot them. */
  readonly since: number;
  /** Whether a compare-and-set wrote its value with this claim. */
  readonly changes: boolean;
}

/** The newest lineage that a replica knew when it made a promise. */
interface Report {
  readonly held: number;
  readonly since: number;
}

/** Says whether a reported lineage includes the claim with this version. */
type LineageTest = (s: { readonly links: readonly Link[] }, report: Report, version: number) => boolean;

const followParents: LineageTest = (s, { held, since }, version) => {
  if (version <= since) return false;
  let claim = held;
  while (claim > version) claim = findVersion(s.links, claim)?.parent ?? 0;
  return claim === version;
};

/** No formula can follow a chain, so quorum-cas.proof.ts passes an `includesClaim` that looks the answer up in a table. */
export const quorumCasWith = (includesClaim: LineageTest) => (constants: QuorumCas) => {
  const { replicas, read, write, writeBack = true, readsClaim = true, anyOrder = false, operations } = constants;
  const { lineage = false, restarts = false } = constants;
  if (typeof operations !== "number") for (const kind of operations) expectOneOf("operations", kind, ["get", "put", "cas"]);
  const count = typeof operations === "number" ? operations : operations.length;
  const reuses =
    constants.refines || !constants.reuses ? 0 : Math.min(constants.reuses, Math.floor(MAX_OPERATIONS / count) - 1);
  const has = (kind: Kind) => typeof operations === "number" || operations.includes(kind);
  const claimQuorum =
    constants.claim ?? Math.max(Math.floor(replicas / 2) + 1, replicas - read + 1, replicas - write + 1, read, write);

  const Replica = ids("replica", replicas);
  const Operation = range(1, count);
  /** Tells apart the operations that have had the same number. */
  const Identity = range(1, count * (reuses + 1));
  /** Version 0 is the initial copy. */
  const Version = wideRange(0, constants.versions);
  const Value = range(0, constants.values);
  /** The most versions that can be in use. Long runs number theirs sparsely. */
  const capacity = Math.min(constants.versions, 10 * count * (reuses + 1));

  /** Only instances that reuse numbers have this variable. */
  const reuseState = { timesReused: mapOf(Operation, range(0, reuses)) };

  /** Only instances with `lineage` have these variables. */
  const lineageState = {
    /** The lineage of each claim whose outcome was sent, sorted by version. */
    links: listOf(record({ version: Version, parent: Version, since: Version, changes: boolean }), { atMost: capacity }),
    /** The newest lineage that each replica knows, and the one that it reported with each promise. */
    known: mapOf(
      Replica,
      record({
        version: Version,
        since: Version,
        promises: listOf(record({ version: Version, held: Version, since: Version }), { atMost: capacity }),
      }),
    ),
  };
  const lineageInit = { links: [], known: { version: 0, since: 0, promises: [] } };

  const state = {
    /** All of it is on disk. */
    replica: mapOf(
      Replica,
      record({
        version: Version,
        promises: listOf(record({ version: Version, held: Version }), { atMost: capacity }),
      }),
    ),
    /** The operation that has taken each version, and the copies that were sent. Both are sorted by version. */
    owners: listOf(record({ version: Version, op: Identity }), { atMost: capacity }),
    copies: listOf(record({ version: Version, value: Value }), { atMost: capacity }),
    operation: mapOf(
      Operation,
      record({
        phase: oneOf("idle", "running", "ended"),
        kind: oneOf("get", "put", "cas"),
        expected: Value,
        value: Value,
        /** The replicas that have answered, and the version in the first answer of each. Later answers are no older. */
        answered: setOf(Replica),
        answer: mapOf(Replica, Version),
        /** The version under which it writes its value, or 0. */
        version: Version,
      }),
    ),
    ...((reuses > 0 ? reuseState : {}) as typeof reuseState),
    ...((lineage ? lineageState : {}) as typeof lineageState),
    history: ghost({
      /** The newest version that a client has been told of, now and when each running operation began. */
      latest: Version,
      latestAtStart: mapOf(Operation, Version),
      wentBack: boolean,
      /** Each claimed version that was sent, with the version that it was computed from. */
      swaps: listOf(record({ version: Version, base: Version }), { atMost: capacity }),
    }),
  };
  type State = Omit<Read<typeof state>, "history">;
  type Draft = Write<typeof state>;
  type Op = { readonly op: number };

  const isNext =
    (kind: Kind) =>
    (s: State, { op }: Op) =>
      (s.operation[op].phase === "idle" || (reuses > 0 && s.timesReused[op] < reuses)) &&
      (anyOrder || op === 1 || s.operation[op - 1].phase !== "idle") &&
      (typeof operations === "number" || operations[op - 1] === kind);
  const running = (s: State, { op }: Op) => s.operation[op].phase === "running";
  const notWritten = (s: State, { op }: Op) => s.operation[op].version === 0;
  const promised = (s: State, r: Id<"replica">) => s.replica[r].promises.at(-1)?.version ?? 0;
  const ownerOf = (s: State, version: number) => findVersion(s.owners, version)?.op;
  const identify = (s: State, op: number) => (reuses > 0 ? op + count * s.timesReused[op] : op);
  const isOwner = (s: State, op: number, version: number) => ownerOf(s, version) === identify(s, op);
  const valueAt = (s: State, version: number) => findVersion(s.copies, version)?.value ?? 0;
  const isSent = (s: State, version: number) => findVersion(s.copies, version) !== undefined;
  /** The version of the copy that a replica held when it promised `version`, if it has. */
  const reported = (s: State, r: Id<"replica">, version: number) => findVersion(s.replica[r].promises, version)?.held;
  const countAccepted = (s: State, version: number) => Replica.count((r) => hasAccepted(s.replica[r], version));
  const countAnswers = (s: State, op: number, atMost: number) =>
    Replica.count((r) => s.operation[op].answered.has(r) && s.operation[op].answer[r] <= atMost);

  // With `lineage`, a coordinator continues the lineage that replica `from` has reported.
  type Proposal = Op & { readonly version: number; readonly base: number; readonly from: Id<"replica"> };

  const reportOf = (s: State, r: Id<"replica">, version: number) => findVersion(s.known[r].promises, version);
  /** Whether a replica has reported neither a newer copy nor a newer lineage than the proposal builds on. */
  const isCovered = (s: State, r: Id<"replica">, { version, base, from }: Proposal) =>
    (reported(s, r, version) ?? Number.POSITIVE_INFINITY) <= base &&
    (reportOf(s, r, version)?.held ?? 0) <= (reportOf(s, from, version)?.held ?? 0);
  const isLastClaim = (s: State, { op, version }: Op & { readonly version: number }) =>
    isOwner(s, op, version) && s.links.every((link) => link.version < version || !isOwner(s, op, link.version));
  const wasReported = (s: State, proposal: Proposal) =>
    isCovered(s, proposal.from, proposal) &&
    Replica.some((r) => isCovered(s, r, proposal) && reported(s, r, proposal.version) === proposal.base);
  const isNewestOfQuorum = (s: State, proposal: Proposal) => Replica.count((r) => isCovered(s, r, proposal)) >= claimQuorum;
  /** Whether a lineage includes one of the versions under which a compare-and-set has sent its value. */
  const hasWon = (s: State, op: number, report: Report) =>
    s.links.some(({ version, changes }) => changes && isOwner(s, op, version) && includesClaim(s, report, version));
  /** Whether a lineage tells a compare-and-set if it has won. It does unless one of its versions is among the forgotten ones. */
  const tellsOutcome = (s: State, op: number, report: Report) =>
    hasWon(s, op, report) ||
    s.links.every(({ version, changes }) => !changes || !isOwner(s, op, version) || version > report.since);
  const knowsOutcome = (s: State, { op, version, from }: Omit<Proposal, "base">) => {
    const report = reportOf(s, from, version);
    return report !== undefined && tellsOutcome(s, op, report);
  };
  const hasWonEarlier = (s: State, { op, version, from }: Proposal) => {
    const report = reportOf(s, from, version);
    return report !== undefined && hasWon(s, op, report);
  };
  /** A replica that holds a newer plain write has not accepted a claim's lineage, although it has accepted its copy. */
  const countInheritors = (s: State, version: number) =>
    Replica.count((r) => hasAccepted(s.replica[r], version) && hasAccepted(s.known[r], version));

  const begin = (s: Draft, op: number, kind: Kind, expected: number, value: number) => {
    if (reuses > 0 && s.operation[op].phase !== "idle") {
      end(s, op);
      s.timesReused[op]++;
    }
    s.operation[op].phase = "running";
    s.operation[op].kind = kind;
    s.operation[op].expected = expected;
    s.operation[op].value = value;
    s.history.latestAtStart[op] = s.history.latest;
  };

  const clearAnswers = (s: Draft, op: number) => {
    s.operation[op].answered.clear();
    for (const r of Replica) s.operation[op].answer[r] = 0;
  };

  /** Ends the operation, and clears its working state so that leftovers do not multiply the states. */
  const end = (s: Draft, op: number) => {
    s.operation[op].phase = "ended";
    s.operation[op].expected = 0;
    s.operation[op].value = 0;
    s.operation[op].version = 0;
    clearAnswers(s, op);
    s.history.latestAtStart[op] = 0;
  };

  const protocol = spec({
    name: "quorum-cas",

    state,

    symmetric: [Replica],

    init: {
      replica: { version: 0, promises: [] },
      owners: [],
      copies: [],
      operation: { phase: "idle", kind: "get", expected: 0, value: 0, answered: [], answer: 0, version: 0 },
      ...((reuses > 0 ? { timesReused: 0 } : {}) as { timesReused: number }),
      ...((lineage ? lineageInit : {}) as typeof lineageInit),
      history: { latest: 0, latestAtStart: 0, wentBack: false, swaps: [] },
    },

    actions: {
      // Clients. Operations are numbered in the order in which they begin, unless `anyOrder` is set.

      clientGets: {
        when: has("get"),
        params: { op: Operation },
        guard: isNext("get"),
        effect: (s, { op }) => begin(s, op, "get", 0, 0),
      },

      clientPuts: {
        when: has("put"),
        params: { op: Operation, value: Value },
        guard: isNext("put"),
        effect: (s, { op, value }) => begin(s, op, "put", 0, value),
      },

      clientSwaps: {
        when: has("cas"),
        params: { op: Operation, expected: Value, value: Value },
        guard: isNext("cas"),
        effect: (s, { op, expected, value }) => begin(s, op, "cas", expected, value),
      },

      // Replicas.

      replicaAnswers: {
        when: has("get") || has("put"),
        params: { r: Replica, op: Operation },
        by: "r",
        guard: {
          running,
          asked: (s, { op }) => s.operation[op].kind !== "cas" && notWritten(s, { op }),
          first: (s, { r, op }) => !s.operation[op].answered.has(r),
        },
        effect: (s, { r, op }) => {
          s.operation[op].answered.add(r);
          s.operation[op].answer[r] = s.replica[r].version;
        },
      },

      replicaPromises: {
        when: has("cas") || readsClaim,
        params: { r: Replica, op: Operation, version: Version },
        by: "r",
        guard: {
          claimed: (s, { op, version }) =>
            s.operation[op].phase !== "idle" && (ownerOf(s, version) === undefined || isOwner(s, op, version)),
          mayClaim: (s, { op }) => s.operation[op].kind === "cas" || (readsClaim && s.operation[op].kind === "get"),
          newest: (s, { r, version }) => version > s.replica[r].version && version > promised(s, r),
        },
        effect: (s, { r, op, version }) => {
          insertVersion(s.owners, { version, op: identify(s, op) });
          s.replica[r].promises.push({ version, held: s.replica[r].version });
          if (lineage) s.known[r].promises.push({ version, held: s.known[r].version, since: s.known[r].since });
        },
      },

      replicaStores: {
        params: { r: Replica, version: Version },
        by: "r",
        guard: {
          sent: (s, { version }) => isSent(s, version),
          newer: (s, { r, version }) => version > s.replica[r].version,
          keepsPromise: (s, { r, version }) => version >= promised(s, r),
        },
        effect: (s, { r, version }) => {
          s.replica[r].version = version;
          const link = lineage ? findVersion(s.links, version) : undefined;
          if (link === undefined) return;
          s.known[r].version = version;
          s.known[r].since = link.since;
        },
      },

      /** A replica keeps its lineage in memory. It forgets every claim that it may have promised or accepted. */
      replicaRestarts: {
        when: lineage && restarts,
        role: "fault",
        params: { r: Replica },
        by: "r",
        effect: (s, { r }) => {
          s.known[r].version = Math.max(s.replica[r].version, promised(s, r));
          s.known[r].since = s.known[r].version;
        },
      },

      // Coordinators.

      coordinatorWrites: {
        when: has("put"),
        params: { op: Operation, version: Version },
        guard: {
          running,
          isPut: (s, { op }) => s.operation[op].kind === "put",
          once: notWritten,
          unused: (s, { version }) => ownerOf(s, version) === undefined,
          newerThanQuorum: (s, { op, version }) => countAnswers(s, op, version - 1) >= read,
        },
        effect: (s, { op, version }) => {
          s.operation[op].version = version;
          insertVersion(s.owners, { version, op: identify(s, op) });
          insertVersion(s.copies, { version, value: s.operation[op].value });
          clearAnswers(s, op);
        },
      },

      /** Sends the outcome of a claim. If the value stays the same, the operation may still start over with another claim. */
      coordinatorProposes: {
        when: !lineage && (has("cas") || readsClaim),
        params: { op: Operation, version: Version, base: Version },
        guard: {
          running,
          claimed: (s, { op, version }) => isOwner(s, op, version) && !isSent(s, version),
          once: notWritten,
          reported: (s, { version, base }) => Replica.some((r) => reported(s, r, version) === base),
          newestOfQuorum: (s, { version, base }) =>
            Replica.count((r) => (reported(s, r, version) ?? Number.POSITIVE_INFINITY) <= base) >= claimQuorum,
        },
        effect: (s, { op, version, base }) => {
          const { kind, expected, value } = s.operation[op];
          const current = findVersion(s.copies, base)?.value ?? 0;
          const changes = kind === "cas" && current === expected;
          if (changes) s.operation[op].version = version;
          insertVersion(s.copies, { version, value: changes ? value : current });
          insertVersion(s.history.swaps, { version, base });
        },
      },

      /** Like `coordinatorProposes`, but a compare-and-set may start over after it has sent its value. */
      coordinatorProposesWithLineage: {
        when: lineage && (has("cas") || readsClaim),
        params: { op: Operation, version: Version, base: Version, from: Replica },
        guard: { running, claimed: isLastClaim, reported: wasReported, newestOfQuorum: isNewestOfQuorum, knowsOutcome },
        effect: (s, proposal) => {
          const { op, version, base, from } = proposal;
          const { kind, expected, value } = s.operation[op];
          const won = hasWonEarlier(s, proposal);
          const current = valueAt(s, base);
          const changes = kind === "cas" && !won && current === expected;
          const report = reportOf(s, from, version);
          s.operation[op].version = won || changes ? version : 0;
          insertVersion(s.links, { version, parent: report?.held ?? 0, since: report?.since ?? 0, changes });
          insertVersion(s.copies, { version, value: changes ? value : current });
          insertVersion(s.history.swaps, { version, base });
        },
      },

      /** The client learns that its value was written under `version`, or that the key has the value of `version`. */
      coordinatorReplies: {
        params: { op: Operation, version: Version },
        guard: {
          running,
          sent: (s, { version }) => version === 0 || isSent(s, version),
          ownWrite: (s, { op, version }) => notWritten(s, { op }) || version === s.operation[op].version,
          fresh: (s, { op, version }) =>
            isOwner(s, op, version) || (s.operation[op].kind === "get" && countAnswers(s, op, version) >= read),
          accepted: (s, { op, version }) =>
            (s.operation[op].kind === "get" && !writeBack) || countAccepted(s, version) >= write,
          ...(lineage && {
            inherited: (s: State, { op, version }: Op & { readonly version: number }) =>
              (s.operation[op].kind === "get" && !writeBack) ||
              findVersion(s.links, version) === undefined ||
              countInheritors(s, version) >= write,
            // A value that was sent after this claim may still win.
            nothingSentSince: (s: State, { op, version }: Op & { readonly version: number }) =>
              s.links.every((link) => link.version <= version || !link.changes || !isOwner(s, op, link.version)),
          }),
        },
        effect: (s, { op, version }) => {
          const isWrite = s.operation[op].version > 0;
          const floor = s.history.latestAtStart[op];
          if (isWrite ? version <= floor : version < floor) s.history.wentBack = true;
          if (writeBack || s.operation[op].kind !== "get") s.history.latest = Math.max(s.history.latest, version);
          end(s, op);
        },
      },

      /** The client learns that nothing was written. An unknown outcome is no step. */
      coordinatorGivesUp: {
        params: { op: Operation },
        guard: {
          running,
          notWritten,
          // A value that lost once may still win, until the claim that passed over it is accepted.
          ...(lineage && {
            neverSent: (s: State, { op }: Op) => !s.links.some(({ version, changes }) => changes && isOwner(s, op, version)),
          }),
        },
        effect: (s, { op }) => end(s, op),
      },
    },

    invariants: {
      /** A read returns nothing older than what had completed before it began, and a write is newer than that. */
      realTimeOrder: (s) => !s.history.wentBack,

      /** W replicas hold the newest completed copy, or a newer one. */
      acknowledgedIsKept: (s) => Replica.count((r) => s.replica[r].version >= s.history.latest) >= write,

      /** If a claim reads version A and writes version B, no write with a version between them is accepted by W replicas. */
      swapsAreAtomic: (s) =>
        s.history.swaps.every(({ version, base }) =>
          // Long runs have too many numbers to try them all. Each range of accepted versions ends at a copy, so those will do.
          constants.versions > 10 * count
            ? [...s.copies.slice(countUpTo(s.copies, base), countUpTo(s.copies, version - 1)), { version: version - 1 }].every(
                (other) => other.version <= base || countAccepted(s, other.version) < write,
              )
            : Version.every((other) => other <= base || other >= version || countAccepted(s, other) < write),
        ),

      /** No lineage skips a claim that W replicas have accepted. */
      acceptedClaimsAreInherited: when(lineage, (s) =>
        s.links.every(({ version, parent }) =>
          s.links
            .slice(countUpTo(s.links, parent), countUpTo(s.links, version - 1))
            .every((skipped) => countInheritors(s, skipped.version) < write),
        ),
      ),

      /** Unless replicas restart, every quorum of promises tells an operation whether its earlier claims have won. */
      swapsLearnOutcome: when(lineage && !restarts, (s) =>
        Operation.every((op) =>
          s.owners.every(({ version }) =>
            Replica.every(
              (from) =>
                !running(s, { op }) ||
                !isLastClaim(s, { op, version }) ||
                reported(s, from, version) === undefined ||
                knowsOutcome(s, { op, version, from }),
            ),
          ),
        ),
      ),
    },

    steps: {
      /** A replica's copy is never replaced by an older one. */
      copiesBecomeNewer: (before, after) => Replica.every((r) => after.replica[r].version >= before.replica[r].version),

      /** A new copy has the value that a single register would hold after the request. */
      valuesFollowRequests: when(constants.values > 0, (before, after, { name, args }) => {
        if (name !== "coordinatorWrites" && name !== "coordinatorProposes" && name !== "coordinatorProposesWithLineage")
          return true;
        const { kind, expected, value } = before.operation[args.op];
        const current = name === "coordinatorWrites" ? 0 : valueAt(before, args.base);
        const copy = after.copies[countUpTo(before.copies, args.version - 1)];
        if (copy?.version !== args.version) return false;
        if (name === "coordinatorProposesWithLineage" && hasWonEarlier(before, args)) return copy.value === current;
        return copy.value === casRegister(0).apply(current, callOf(kind, expected, value)).state;
      }),
    },

    witnesses: {
      /** A claim has completed, and has passed over a write that a replica had stored. */
      swapOvertakesWrite: when(has("put") && has("cas") && replicas > claimQuorum, (s) =>
        s.history.swaps.some(
          ({ version, base }) =>
            version === s.history.latest && Replica.some((r) => s.replica[r].version > base && s.replica[r].version < version),
        ),
      ),

      completes: (s) => s.history.latest > 0,

      /** A compare-and-set has found out that an earlier claim of its own has won. */
      learnsThatItWon: when(lineage && has("cas"), (s) =>
        Operation.some((op) => findVersion(s.links, s.operation[op].version)?.changes === false),
      ),

      /** The last operation has ended before the first has begun. */
      outOfOrder: when(anyOrder && count > 1, (s) => s.operation[1].phase === "idle" && s.operation[count].phase === "ended"),

      /** A write has completed under a number that an earlier operation had. */
      reusedNumberCompletes: when(reuses > 0, (s) => (ownerOf(s, s.history.latest) ?? 0) > count),
    },

    reasons: {
      coordinatorWrites: {
        newerThanQuorum: "Fewer than R replicas have answered with a lower version. Writes without a query are not supported.",
      },
      coordinatorReplies: {
        accepted: "Fewer than W replicas have accepted this version. Sloppy and weighted quorums are not supported.",
      },
    },

    // A resent or duplicated message makes correct code take these steps again.
    repeatable: {
      // A replica cannot know that the coordinator has moved on, and no longer needs its answer.
      replicaAnswers: (s, { op }) => s.operation[op].phase !== "idle",
      replicaPromises: (s, { r, op, version }) => isOwner(s, op, version) && promised(s, r) === version,
      replicaStores: (s, { r, version }) => s.replica[r].version === version,
      coordinatorWrites: (s, { op, version }) => version > 0 && s.operation[op].version === version,
    },
  });

  const sizes = { operations: count, values: constants.values };
  const history = clientHistory(sizes);

  return observeClients(constants.refines ?? false, protocol, {
    state: { clients: history.type },
    init: { clients: history.empty },
    on: {
      clientGets: ({ clients }, _, { op }) => history.invoke(clients, op, op, { type: "get" }),
      clientPuts: ({ clients }, _, { op, value }) => history.invoke(clients, op, op, { type: "put", value }),
      clientSwaps: ({ clients }, _, { op, expected, value }) =>
        history.invoke(clients, op, op, { type: "cas", expected, value }),
      coordinatorReplies: ({ clients }, s, { op, version }) => {
        const type = s.operation[op].kind === "cas" && s.operation[op].version === 0 ? "different" : "value";
        // The key may have another value by the time that a compare-and-set learns that it has won.
        const value = lineage && s.operation[op].version > 0 ? s.operation[op].value : valueAt(s, version);
        history.respond(clients, op, { type, value });
      },
      coordinatorGivesUp: ({ clients }, _, { op }) => withdraw(clients, op),
    },
    invariants: {
      /** A replica holds only copies that some coordinator has sent. */
      copiesWereSent: (s) => Replica.every((r) => s.replica[r].version === 0 || isSent(s, s.replica[r].version)),
    },
    refines: {
      linearizableRegister: refinement(instance(linearizableRegister, sizes), (s) => ({
        clients: (op) => s.observed.clients[op],
      })),
    },
  });
};

export const quorumCas = (constants: QuorumCas) => quorumCasWith(followParents)(constants);

quorumCas.followDefaults = { operations: 200, versions: Number.MAX_SAFE_INTEGER, values: 1_000, anyOrder: true, reuses: 4_999 };
// The invariants follow from the guards, and are too slow to evaluate after every step of a long run.
quorumCas.followOptions = { invariants: "end" } as const;
