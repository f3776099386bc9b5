/**
 * Why quorum-cas.ts keeps its properties for all N, W and R with W + R > N, and any number of operations, versions and values.
 * Claims record their lineage, as in the quorum store. Run it with `quorate prove quorum-cas`.
 *
 * 1. Lists. The spec keeps what it knows about versions in sorted lists. A ghost table has the same facts by version.
 * 2. Real time. When an operation begins, W replicas hold the newest completed copy or a newer one. Each of its quorums has one
 *    of them, which answers or promises later, and so reports no older copy.
 * 3. Claims. No member of a claim's quorum ever accepts a version between the claim and its base, or inherits one between the
 *    claim and its parent. That leaves fewer than W replicas.
 * 4. Outcomes. Call a claim *settled* once a reply rests on it. By part 3 no lineage skips it, so the lineages of settled claims
 *    agree as far back as they reach. A compare-and-set therefore wins once if its client is told so, and otherwise never.
 * 5. The order. A claim's *past* is its lineage, with the base of each claim, and goes on through the bases where a restart has
 *    cut the lineage. A version takes effect if a reply rests on it, or on a claim that has it in its past. Taken in the order
 *    of their numbers, these versions are a run of a single register. With write-back, that is linearizability.
 *
 * The solver proves parts 1 to 4, and the invariants of part 5. The step from there to linearizability is on paper. Put each
 * write at its version, and each read just after the version that it returns. By `realTimeOrder`, `putsAreNewer` and
 * `claimsAreNewer`, this order respects real time. By `claimsReadPredecessor` and `valuesFollowRequests`, each claim has the value
 * that a register would compute. By `swapsFollowComparison`, a compare-and-set sends its value only if it finds the expected
 * one. The three invariants about swaps say that its client is told truthfully whether such a claim took effect.
 *
 * The spec follows a lineage in a loop, which no formula can do. Here it is looked up in `lineages`. The lemmas `lineageUnfolds`,
 * `reportsAreWhole` and `linksAreWhole` show that this table obeys the loop's recurrence, and a test compares the two.
 *
 * Below, `v` and `w` are versions, and `c`, `d` and `e` are claims.
 */
import type { AnySpec, Id, Instance, Premises, Read, Write } from "../../language/index.ts";
import { boolean, ghost, instancesOf, mapOf, oneOf, range, record, setOf, spec } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { countUpTo, findVersion } from "../version-lists.ts";
import { hasAccepted, quorumCasWith } from "./quorum-cas.ts";

/** Only numbers vary in a proof, so two switches are numbers here, and 0 turns them off. */
type Constants = Readonly<
  Record<"replicas" | "read" | "write" | "operations" | "versions" | "values" | "writeBack" | "restarts", number>
>;
type Lineages = { readonly lineages: Readonly<Record<number, { has(claim: number): boolean }>> };

const getCapacity = ({ versions, operations }: Constants) => Math.min(versions, 10 * operations);

const quorumCas = quorumCasWith(
  (s, { held, since }, claim) => claim > since && (s as unknown as Lineages).lineages[held].has(claim),
);

/** Adds the proof's tables and properties to a spec with lineages. A test also adds them to the spec's mutants. */
export const addTables = (plain: ReturnType<typeof quorumCas>, constants: Constants) => {
  const writeBack = constants.writeBack > 0;
  const { replicaPromises, coordinatorWrites, coordinatorProposesWithLineage: proposes } = plain.actions;
  // A list has room for ten versions for each operation. A step that overfills one is an error in the spec, and no step here.
  type Plain = Omit<Read<typeof plain.state>, "history">;
  const haveRoom = (...lists: (readonly unknown[])[]) => lists.every(({ length }) => length < getCapacity(constants));
  const limit = <Action extends { guard?: object }, Args>(action: Action, fits: (s: Plain, args: Args) => boolean): Action => ({
    ...action,
    guard: { ...action.guard, fits },
  });
  const actions = {
    ...plain.actions,
    replicaPromises: limit(
      replicaPromises,
      (s, { r, version }: { r: ReplicaId; version: number }) =>
        haveRoom(s.replica[r].promises) && (haveRoom(s.owners) || findVersion(s.owners, version) !== undefined),
    ),
    coordinatorWrites: limit(coordinatorWrites, (s) => haveRoom(s.owners, s.copies)),
    coordinatorProposesWithLineage: limit(proposes, (s) => haveRoom(s.links, s.copies)),
  };
  const Replica = plain.state.replica.keys;
  const Operation = plain.state.operation.keys;
  const Version = range(0, constants.versions);
  const Position = range(0, constants.versions + 1);

  const state = {
    ...plain.state,
    /** The claims that each claim's lineage includes. A guard reads it, so it is no ghost. */
    lineages: mapOf(Version, setOf(Version)),
    /** Nor is this, because the lineages are computed from it. */
    promise: mapOf(
      Replica,
      mapOf(Version, record({ isMade: boolean, at: Position, copy: Version, held: Version, since: Version })),
    ),
    proof: ghost({
      owner: mapOf(Version, record({ op: range(0, constants.operations), at: Position })),
      lastPromise: mapOf(Replica, Version),
      claim: mapOf(
        Version,
        record({ isSent: boolean, at: Position, base: Version, parent: Version, since: Version, changes: boolean }),
      ),
      quorum: mapOf(Version, setOf(Replica)),
      /** A claim whose link passes over this version, or 0. */
      skippedBy: mapOf(Version, Version),
      /** The same for a claim's base. */
      passedBy: mapOf(Version, Version),
      past: mapOf(Version, setOf(Version)),
      /** The versions on which a reply rests, and the claims among them. */
      replied: setOf(Version),
      settled: setOf(Version),
      acceptors: mapOf(Version, setOf(Replica)),
      inheritors: mapOf(Version, setOf(Replica)),
      /** The replicas that held the newest completed copy when the operation began. */
      keepers: mapOf(Operation, setOf(Replica)),
      lastClaim: mapOf(Operation, Version),
      /** What the client of a compare-and-set was told, and on which claim that rests. */
      told: mapOf(Operation, record({ outcome: oneOf("nothing", "won", "lost"), claim: Version })),
    }),
  };
  type Draft = Write<typeof state>;
  type Op = { readonly op: number };

  const recording = <Args, Action>(
    action: Action & { effect(s: Draft, args: Args): unknown },
    note: (s: Draft, args: NoInfer<Args>) => void,
  ) => ({
    ...action,
    effect: (s: Draft, args: Args): undefined => {
      note(s, args);
      action.effect(s, args);
    },
  });

  const noteStart = (s: Draft, { op }: Op) =>
    s.proof.keepers[op].assign(Replica.filter((r) => s.replica[r].version >= s.history.latest));

  const noteOwner = (s: Draft, { op, version }: Op & { readonly version: number }) => {
    const { owner } = s.proof;
    if (owner[version].op > 0) return;
    for (const v of Version) if (v > version && owner[v].op > 0) owner[v].at++;
    owner[version].op = op;
    owner[version].at = countUpTo(s.owners, version);
  };

  const isWin = (s: Read<typeof state>, d: number, c: number) =>
    s.proof.settled.has(d) && s.proof.past[d].has(c) && s.proof.claim[c].changes;

  const withTables = spec({
    name: "quorum-cas",
    state,
    init: {
      ...initOf(plain),
      lineages: [],
      promise: { isMade: false, at: 0, copy: 0, held: 0, since: 0 },
      proof: {
        owner: { op: 0, at: 0 },
        lastPromise: 0,
        claim: { isSent: false, at: 0, base: 0, parent: 0, since: 0, changes: false },
        quorum: [],
        skippedBy: 0,
        passedBy: 0,
        past: [],
        replied: [],
        settled: [],
        acceptors: [],
        inheritors: [],
        keepers: [],
        lastClaim: 0,
        told: { outcome: "nothing", claim: 0 },
      },
    },

    actions: {
      ...actions,
      clientGets: recording(actions.clientGets, noteStart),
      clientPuts: recording(actions.clientPuts, noteStart),
      clientSwaps: recording(actions.clientSwaps, noteStart),
      coordinatorWrites: recording(actions.coordinatorWrites, noteOwner),

      replicaPromises: recording(actions.replicaPromises, (s, { r, op, version }) => {
        noteOwner(s, { op, version });
        const promise = s.promise[r][version];
        promise.isMade = true;
        promise.at = s.replica[r].promises.length;
        promise.copy = s.replica[r].version;
        promise.held = s.known[r].version;
        promise.since = s.known[r].since;
        s.proof.lastPromise[r] = version;
      }),

      coordinatorProposesWithLineage: {
        ...actions.coordinatorProposesWithLineage,
        effect: (s, { op, version, base, from }) => {
          const { promise } = s;
          const { claim } = s.proof;
          const { held, since } = promise[from][version];
          const at = countUpTo(s.links, version);
          actions.coordinatorProposesWithLineage.effect(s, { op, version, base, from });
          for (const v of Version) if (v > version && claim[v].isSent) claim[v].at++;
          for (const v of Version) if (v > held && v < version) s.proof.skippedBy[v] = version;
          claim[version].isSent = true;
          claim[version].at = at;
          claim[version].base = base;
          claim[version].parent = held;
          claim[version].since = since;
          claim[version].changes = s.links[at]?.changes ?? false;
          s.proof.quorum[version].assign(
            Replica.filter(
              (r) => promise[r][version].isMade && promise[r][version].copy <= base && promise[r][version].held <= held,
            ),
          );
          s.proof.lastClaim[op] = version;
          for (const v of Version) if (v > base && v < version) s.proof.passedBy[v] = version;
          const previous = held > since ? held : base;
          s.proof.past[version].assign(Version.filter((v) => v === version || v === base || s.proof.past[previous].has(v)));
          s.lineages[version].assign(Version.filter((c) => c === version || (c > since && s.lineages[held].has(c))));
        },
      },

      coordinatorReplies: recording(actions.coordinatorReplies, (s, { op, version }) => {
        const { kind } = s.operation[op];
        if (kind === "get" && !writeBack) return;
        s.proof.replied.add(version);
        s.proof.acceptors[version].assign(Replica.filter((r) => hasAccepted(s.replica[r], version)));
        if (s.proof.claim[version].isSent) {
          s.proof.settled.add(version);
          s.proof.inheritors[version].assign(Replica.filter((r) => hasAccepted(s.known[r], version)));
        }
        if (kind !== "cas") return;
        s.proof.told[op].outcome = s.operation[op].version > 0 ? "won" : "lost";
        s.proof.told[op].claim = version;
      }),

      coordinatorGivesUp: recording(actions.coordinatorGivesUp, (s, { op }) => {
        if (s.operation[op].kind === "cas") s.proof.told[op].outcome = "lost";
      }),
    },

    invariants: {
      /** A replica holds only copies that a put or a claim has sent. The spec itself says so only with `refines`. */
      copiesWereSent: (s) =>
        Replica.every((r) => {
          const { version } = s.replica[r];
          const { op } = s.proof.owner[version];
          return version === 0 || (op > 0 && (s.operation[op].kind === "put" || s.proof.claim[version].isSent));
        }),

      /** If a claim takes effect, so does the version that it has read, and none between them. */
      claimsReadPredecessor: ({ proof: { settled, replied, past, claim } }) =>
        settled.every((d) =>
          past[d].every((c) => {
            const { isSent, base } = claim[c];
            const isOutside = (v: number) => v <= base || v >= c;
            return !isSent || (past[d].has(base) && replied.every(isOutside) && settled.every((e) => past[e].every(isOutside)));
          }),
        ),

      /** If a client is told that its compare-and-set wrote nothing, no reply ever rests on a claim that sent its value. */
      refusedSwapsNeverWin: (s) =>
        Operation.every(
          (op) =>
            s.proof.told[op].outcome !== "lost" ||
            Version.every((d) => Version.every((c) => !isWin(s, d, c) || s.proof.owner[c].op !== op)),
        ),

      /** If a client is told that its compare-and-set wrote its value, one of its claims has won. */
      confirmedSwapsHaveWon: (s) =>
        Operation.every(
          (op) =>
            s.proof.told[op].outcome !== "won" ||
            Version.some((c) => isWin(s, s.proof.told[op].claim, c) && s.proof.owner[c].op === op),
        ),

      /** However often a compare-and-set sends its value, at most one of these claims wins. */
      swapsWinOnce: (s) =>
        Version.every((d) =>
          Version.every((c) =>
            Version.every((e) =>
              Version.every(
                (v) => !isWin(s, d, c) || !isWin(s, e, v) || s.proof.owner[c].op !== s.proof.owner[v].op || c === v,
              ),
            ),
          ),
        ),
    },

    steps: {
      /** A claim changes the value only if its comparison succeeds, and stands for a refusal only if that fails. */
      swapsFollowComparison: (before, after, { name, args }) => {
        if (name !== "coordinatorProposesWithLineage") return true;
        const { kind, expected } = before.operation[args.op];
        const matches = kind === "cas" && (findVersion(before.copies, args.base)?.value ?? 0) === expected;
        return matches ? after.operation[args.op].version === args.version : !after.proof.claim[args.version].changes;
      },

      /** An operation starts with what its client asked for. The other properties read the request from there. */
      requestsAreRecorded: (_before, after, { name, args }) => {
        if (name !== "clientGets" && name !== "clientPuts" && name !== "clientSwaps") return true;
        const { phase, kind, expected, value } = after.operation[args.op];
        if (phase !== "running") return false;
        if (name === "clientGets") return kind === "get";
        if (name === "clientPuts") return kind === "put" && value === args.value;
        return kind === "cas" && value === args.value && expected === args.expected;
      },

      /** An operation keeps its request until it ends. */
      requestsAreKept: (before, after) =>
        Operation.every((op) => {
          const old = before.operation[op];
          const { phase, kind, expected, value } = after.operation[op];
          if (old.phase !== "running" || phase === "ended") return true;
          return phase === "running" && kind === old.kind && expected === old.expected && value === old.value;
        }),

      /** A copy that was sent stays, with its value. It moves up one place if an older version is inserted. */
      copiesAreKept: (before, after) =>
        before.copies.every(({ version, value }, i) => {
          const isAt = (k: number) => after.copies[k]?.version === version && after.copies[k].value === value;
          return isAt(i) || isAt(i + 1);
        }),

      /** A client gets at most one reply, and only after its request. */
      repliesEndOperation: (before, after, { name, args }) =>
        (name !== "coordinatorReplies" && name !== "coordinatorGivesUp") ||
        (before.operation[args.op].phase === "running" && after.operation[args.op].phase === "ended"),

      /** A reply is for a copy that was sent. Unless it answers a read, that copy is the operation's own. */
      repliesHaveCopy: (before, _after, { name, args }) => {
        if (name !== "coordinatorReplies") return true;
        const { kind, version } = before.operation[args.op];
        if (args.version > 0 && findVersion(before.copies, args.version) === undefined) return false;
        if (kind === "get") return true;
        return (
          before.proof.owner[args.version].op === args.op && (version === args.version || (kind === "cas" && version === 0))
        );
      },

      /** If a client is told that its put wrote nothing, the put has sent no copy. */
      refusedPutsSentNothing: (before, _after, { name, args }) =>
        name !== "coordinatorGivesUp" ||
        before.operation[args.op].kind !== "put" ||
        Version.every((v) => before.proof.owner[v].op !== args.op),
    },
  });
  return variantOf(plain, withTables);
};

const quorumCasWithTables = (constants: Constants) => {
  const switches = { writeBack: constants.writeBack > 0, restarts: constants.restarts > 0, lineage: true, anyOrder: true };
  return addTables(quorumCas({ ...constants, ...switches }), constants);
};

type Spec = ReturnType<typeof quorumCasWithTables>;
type State = Read<Spec["state"]>;
type ReplicaId = Id<"replica">;
type Made = State["promise"][ReplicaId][number];
type Claim = State["proof"]["claim"][number];

const isSorted = (items: readonly { readonly version: number }[]) =>
  items.every((one, i) => items.every((other, j) => i >= j || one.version < other.version));

const lemmas = ({ state }: Spec, constants: Constants) => {
  const { replicas, write, restarts, versions } = constants;
  const Replica = state.replica.keys;
  const Operation = state.operation.keys;
  const Version = state.lineages.keys;

  const eachReplica = (holds: (s: State, r: ReplicaId) => boolean) => (s: State) => Replica.every((r) => holds(s, r));
  const eachOperation = (holds: (s: State, op: number) => boolean) => (s: State) => Operation.every((op) => holds(s, op));
  const eachVersion = (holds: (s: State, v: number) => boolean) => (s: State) => Version.every((v) => holds(s, v));
  const eachRunning = (holds: (s: State, op: number, floor: number) => boolean) =>
    eachOperation((s, op) => s.operation[op].phase !== "running" || holds(s, op, s.history.latestAtStart[op]));
  const eachPromise = (holds: (s: State, promise: Made, r: ReplicaId, v: number) => boolean) =>
    eachReplica((s, r) => Version.every((v) => !s.promise[r][v].isMade || holds(s, s.promise[r][v], r, v)));
  const eachClaim = (holds: (s: State, claim: Claim, c: number) => boolean) =>
    eachVersion((s, c) => !s.proof.claim[c].isSent || holds(s, s.proof.claim[c], c));
  const eachSwap = (holds: (s: State, base: number, c: number) => boolean) => (s: State) =>
    s.history.swaps.every(({ version, base }) => holds(s, base, version));
  const eachAncestor = (holds: (s: State, e: number, c: number) => boolean) =>
    eachVersion((s, e) => s.lineages[e].every((c) => holds(s, e, c)));

  const isVersion = (v: number) => v >= 0 && v <= versions;
  const fits = (items: readonly { readonly version: number }[]) =>
    items.length >= 0 && items.length <= getCapacity(constants) && items.every(({ version }) => isVersion(version));
  const ownerOf = (s: State, v: number) => s.proof.owner[v].op;
  const sinceOf = (s: State, c: number) => s.proof.claim[c].since;
  const isPut = (s: State, v: number) => s.operation[ownerOf(s, v)].kind === "put";
  const sentValue = (s: State, op: number, c: number) => s.proof.claim[c].changes && ownerOf(s, c) === op;
  /** A lineage is empty, or it is that of a claim. */
  const isWhole = (s: State, held: number, since: number) =>
    held === since || (s.proof.claim[held].isSent && sinceOf(s, held) === since && since < held);
  const isRefused = (s: State, v: number) => Replica.count((r) => hasAccepted(s.replica[r], v)) < write;
  const isSent = (s: State, v: number) => v === 0 || (ownerOf(s, v) > 0 && (isPut(s, v) || s.proof.claim[v].isSent));
  /** A lineage is no newer than its copy, unless it is empty, and no older, unless the copy is a plain write. */
  const goTogether = (s: State, copy: number, held: number, since: number) =>
    isSent(s, copy) && (held === since || held <= copy) && (!s.proof.claim[copy].isSent || copy <= held);
  const eachInPast = (holds: (s: State, e: number, v: number) => boolean) =>
    eachVersion((s, e) => s.proof.past[e].every((v) => holds(s, e, v)));
  /** A lemma cannot assume another after the step. So two of them repeat `baseIsNewest` as a condition. */
  const isLogged = (s: State, e: number) => {
    const { base, parent, since } = s.proof.claim[e];
    return base < e && (parent <= since || parent <= base) && (!s.proof.claim[base].isSent || base <= parent);
  };
  const isSwapping = (s: State, op: number) => s.operation[op].phase === "running" && s.operation[op].kind === "cas";

  return {
    // Lists. Each is sorted, its items are in the table, and the table says where they are.

    /** The owners are sorted by version. */
    ownersSorted: (s: State) => isSorted(s.owners),

    /** The table has each listed owner. */
    ownersInTable: (s: State) => s.owners.every(({ version, op }) => ownerOf(s, version) === op),

    /** The list has each of the table's owners, at the position that the table gives. */
    ownersInList: eachVersion((s, v) => ownerOf(s, v) === 0 || s.owners[s.proof.owner[v].at]?.version === v),

    /** The links are sorted by version. */
    linksSorted: (s: State) => isSorted(s.links),

    /** The table has each link as a sent claim. */
    linksInTable: (s: State) =>
      s.links.every(({ version, parent, since, changes }) => {
        const claim = s.proof.claim[version];
        return claim.isSent && claim.parent === parent && claim.since === since && claim.changes === changes;
      }),

    /** Each sent claim has a link, at the position that the table gives. */
    linksInList: eachClaim((s, { at }, c) => s.links[at]?.version === c),

    /** A replica's promises are sorted by version. */
    promisesSorted: eachReplica((s, r) => isSorted(s.replica[r].promises)),

    /** The table has each promise, with the copy that it reported. */
    promisesInTable: eachReplica((s, r) =>
      s.replica[r].promises.every(({ version, held }) => s.promise[r][version].isMade && s.promise[r][version].copy === held),
    ),

    /** Each of the table's promises is in its replica's list. */
    promisesInList: eachPromise((s, { at }, r, v) => s.replica[r].promises[at]?.version === v),

    /** The lineages that a replica has reported are sorted by the promised version. */
    reportsSorted: eachReplica((s, r) => isSorted(s.known[r].promises)),

    /** The table has each of those reports. */
    reportsInTable: eachReplica((s, r) =>
      s.known[r].promises.every(({ version, held, since }) => {
        const promise = s.promise[r][version];
        return promise.isMade && promise.held === held && promise.since === since;
      }),
    ),

    /** Each of the table's promises has a report, at the same position as the promise. */
    reportsInList: eachPromise((s, { at }, r, v) => s.known[r].promises[at]?.version === v),

    /** The copies are sorted by version. */
    copiesSorted: (s: State) => isSorted(s.copies),

    /** A copy comes from a put, or from a claim that was sent. */
    copiesHaveSource: (s: State) =>
      s.copies.every(({ version: v }) => ownerOf(s, v) > 0 && (isPut(s, v) || s.proof.claim[v].isSent)),

    /** The table has each swap of the history, with its base. */
    swapsInTable: (s: State) =>
      s.history.swaps.every(({ version, base }) => s.proof.claim[version].isSent && s.proof.claim[version].base === base),

    /** The lists fit their types. The derivations name these few ranges, because all of them would lead the solver astray. */
    listsFit: (s: State) =>
      [s.owners, s.links, s.copies, s.history.swaps].every(fits) &&
      Replica.every((r) => fits(s.replica[r].promises) && fits(s.known[r].promises)),

    /** So do the versions that the derivations look up in the tables. */
    numbersFit: (s: State) =>
      Version.every(
        (c) =>
          isVersion(s.proof.claim[c].base) &&
          isVersion(sinceOf(s, c)) &&
          isVersion(s.proof.skippedBy[c]) &&
          isVersion(s.proof.passedBy[c]),
      ) && Operation.every((op) => isVersion(s.proof.lastClaim[op])),

    /** The history has no more swaps than there are links, so it has room for them. */
    swapsAreLinks: (s: State) => s.history.swaps.length <= s.links.length,

    // Replicas and owners.

    /** The ghost has a replica's last promise. Its lineage is no newer than the later of that and its copy. */
    lastPromise: eachReplica((s, r) => {
      const { version, promises } = s.replica[r];
      return (
        s.proof.lastPromise[r] === (promises.at(-1)?.version ?? 0) &&
        s.known[r].promises.length === promises.length &&
        s.known[r].version <= Math.max(version, s.proof.lastPromise[r])
      );
    }),

    /** A promise reports a copy and a lineage that are older than its version, and no newer than the replica's are now. */
    promisesArePast: eachPromise(
      (s, { copy, held }, r, v) =>
        v <= s.proof.lastPromise[r] && copy < v && held < v && copy <= s.replica[r].version && held <= s.known[r].version,
    ),

    /** A replica's later promises report nothing older than its earlier ones. */
    promisesRise: eachPromise((s, { copy, held }, r, v) =>
      Version.every((w) => {
        const later = s.promise[r][w];
        return !later.isMade || w < v || (copy <= later.copy && held <= later.held);
      }),
    ),

    /** Only an operation that has begun owns a version, and none owns version 0. */
    ownersHaveBegun: eachVersion((s, v) => ownerOf(s, v) === 0 || (v > 0 && s.operation[ownerOf(s, v)].phase !== "idle")),

    /** A promised version has an owner, which is not a put. */
    promisesHaveOwner: eachPromise((s, _promise, _r, v) => ownerOf(s, v) > 0 && !isPut(s, v)),

    /** A sent claim has an owner, and is no later than that owner's last claim. An unsent one changes nothing. */
    claimsHaveOwner: eachVersion((s, c) =>
      s.proof.claim[c].isSent ? ownerOf(s, c) > 0 && c <= s.proof.lastClaim[ownerOf(s, c)] : !s.proof.claim[c].changes,
    ),
    /** The spec's own searches find each claim, and its owner. */
    claimsAreFound: eachClaim((s, { at, changes }, c) => {
      const link = s.links[at];
      return link?.version === c && link.changes === changes && findVersion(s.owners, link.version)?.op === ownerOf(s, c);
    }),

    /** An operation that has not begun has no version and no answers. */
    idleIsBlank: eachOperation((s, op) => {
      const { phase, version, answered } = s.operation[op];
      return phase !== "idle" || (version === 0 && Replica.every((r) => !answered.has(r)));
    }),

    // Real time.

    /** A running operation has W keepers. */
    keepersAreMany: eachRunning((s, op) => s.proof.keepers[op].size >= write),

    /** A keeper holds, and answers with, nothing older than what had completed when the operation began. */
    keepersAnswer: eachRunning((s, op, floor) =>
      s.proof.keepers[op].every(
        (r) => s.replica[r].version >= floor && (!s.operation[op].answered.has(r) || s.operation[op].answer[r] >= floor),
      ),
    ),

    /** A keeper promises the operation only versions that are newer than that. */
    keepersPromise: eachRunning((s, op, floor) =>
      s.proof.keepers[op].every((r) => Version.every((v) => !s.promise[r][v].isMade || ownerOf(s, v) !== op || v > floor)),
    ),

    /** A put has asked a keeper, so its version is newer than that. */
    putsAreNewer: eachRunning(
      (s, op, floor) => s.operation[op].kind !== "put" || Version.every((v) => ownerOf(s, v) !== op || v > floor),
    ),

    /** A keeper has promised each sent claim, so a claim is newer too. */
    claimsAreNewer: eachRunning((s, op, floor) =>
      Version.every((c) => !s.proof.claim[c].isSent || ownerOf(s, c) !== op || c > floor),
    ),

    /** An operation writes under a version that it owns. */
    writesOwnVersion: eachRunning((s, op) => s.operation[op].version === 0 || ownerOf(s, s.operation[op].version) === op),

    /** A put owns no other version. */
    putsOwnOneVersion: eachRunning(
      (s, op) => s.operation[op].kind !== "put" || Version.every((v) => ownerOf(s, v) !== op || v === s.operation[op].version),
    ),

    // Claims.

    /** A claim's quorum overlaps any W replicas. */
    quorumsAreLarge: eachClaim((s, _claim, c) => s.proof.quorum[c].size + write > replicas),

    /** Its members have promised it, and reported nothing newer than its base and its parent. */
    quorumsPromised: eachVersion((s, c) =>
      s.proof.quorum[c].every((r) => {
        const { isMade, copy, held } = s.promise[r][c];
        return isMade && copy <= s.proof.claim[c].base && held <= s.proof.claim[c].parent;
      }),
    ),

    /** So fewer than W replicas accept any version between a claim's base and the claim. */
    passedIsRefused: eachClaim((s, { base }, c) => Version.every((v) => v <= base || v >= c || isRefused(s, v))),

    /** This is the first of the three cases of `swapsAreAtomic`, which are too hard together: any number in between. */
    passedNumberIsRefused: eachSwap((s, base, c) => Version.every((v) => v <= base || v >= c || isRefused(s, v))),

    /** The second case is a copy in between. */
    passedCopyIsRefused: eachSwap((s, base, c) =>
      s.copies
        .slice(countUpTo(s.copies, base), countUpTo(s.copies, c - 1))
        .every(({ version: v }) => v <= base || isRefused(s, v)),
    ),

    /** The third case is the number just before the claim. */
    previousIsRefused: eachSwap((s, base, c) => c - 1 <= base || isRefused(s, c - 1)),

    /** Likewise, fewer than W replicas inherit any version between a claim's parent and the claim. */
    skippedIsRefused: eachClaim((s, { parent }, c) =>
      Version.every(
        (v) =>
          v <= parent || v >= c || Replica.count((r) => hasAccepted(s.replica[r], v) && hasAccepted(s.known[r], v)) < write,
      ),
    ),

    // Lineages.

    /** The lineage that a replica knows is empty, or that of a sent claim. */
    knownIsWhole: eachReplica((s, r) => isWhole(s, s.known[r].version, s.known[r].since)),

    /** So is each reported lineage. */
    reportsAreWhole: eachPromise((s, { held, since }) => isWhole(s, held, since)),

    /** So is the lineage that a claim continues, which is older than the claim. */
    linksAreWhole: eachClaim((s, { parent, since }, c) => parent < c && isWhole(s, parent, since)),

    /** Without restarts, every lineage reaches back to the start. */
    onlyRestartsForget: (s: State) =>
      restarts > 0 ||
      (s.links.every(({ since }) => since === 0) &&
        Replica.every((r) => s.known[r].since === 0 && s.known[r].promises.every(({ since }) => since === 0))),

    /** A lineage has only sent claims up to its own, and they all reach back equally far. */
    ancestorsAreEarlier: eachAncestor(
      (s, e, c) =>
        s.proof.claim[e].isSent && s.proof.claim[c].isSent && c <= e && sinceOf(s, e) < c && sinceOf(s, c) === sinceOf(s, e),
    ),

    /** A claim's lineage is the claim itself and its parent's lineage, as in the spec's loop. */
    lineageUnfolds: eachClaim((s, { parent, since }, e) =>
      Version.every((c) => s.lineages[e].has(c) === (c === e || (c > since && s.lineages[parent].has(c)))),
    ),

    /** Up to any of its claims, a lineage is that claim's lineage. */
    lineageIsChain: eachAncestor((s, e, d) => Version.every((c) => c > d || s.lineages[e].has(c) === s.lineages[d].has(c))),

    /** If a lineage lacks a version within its reach, that version is marked as skipped. */
    missingIsSkipped: eachClaim((s, { since }, e) =>
      Version.every((c) => c <= since || c > e || s.lineages[e].has(c) || s.proof.skippedBy[c] > 0),
    ),

    /** A skipped version lies between some claim and its parent. */
    skippedHasClaim: eachVersion((s, c) => {
      const e = s.proof.skippedBy[c];
      return e === 0 || (s.proof.claim[e].isSent && s.proof.claim[e].parent < c && c < e);
    }),

    // Outcomes.

    /** W replicas have inherited a settled claim. */
    inheritorsAreMany: (s: State) => s.proof.settled.every((d) => s.proof.inheritors[d].size >= write),

    /** They know that lineage or a newer one, and report nothing older to later claims. */
    inheritorsReport: eachVersion((s, d) =>
      s.proof.inheritors[d].every(
        (r) => s.known[r].version >= d && Version.every((v) => !s.promise[r][v].isMade || v <= d || s.promise[r][v].held >= d),
      ),
    ),

    /** One of them is in each later quorum, so no claim skips a settled one. */
    settledIsNotSkipped: eachClaim((s, { parent }, e) => s.proof.settled.every((d) => d <= parent || d >= e)),

    /** So a settled claim is in each later lineage that reaches back so far. */
    settledIsInherited: eachClaim((s, { since }, e) =>
      s.proof.settled.every((d) => d <= since || d > e || s.lineages[e].has(d)),
    ),
    /** A compare-and-set sends its value again only in a lineage that shows that its earlier claims have lost. */
    resentHasLost: eachClaim(
      (s, { changes, since }, e) =>
        !changes || Version.every((c) => c >= e || !sentValue(s, ownerOf(s, e), c) || (c > since && !s.lineages[e].has(c))),
    ),

    /** An operation whose client knows the outcome has ended. */
    toldHasEnded: eachOperation((s, op) => s.proof.told[op].outcome === "nothing" || s.operation[op].phase === "ended"),

    /** A compare-and-set that is about to report a win has sent its value in the lineage of its current claim. */
    winnerIsIncluded: eachOperation((s, op) => {
      const { version } = s.operation[op];
      return !isSwapping(s, op) || version === 0 || s.lineages[version].some((c) => sentValue(s, op, c));
    }),

    /** If it reports a loss, the lineage of its last claim lacks each claim with its value, and reaches back to them. */
    loserIsMissing: eachOperation((s, op) => {
      const last = s.proof.lastClaim[op];
      const hasLost = s.proof.told[op].outcome === "lost" || (isSwapping(s, op) && s.operation[op].version === 0);
      const isMissing = (c: number) => s.proof.claim[last].isSent && c > sinceOf(s, last) && !s.lineages[last].has(c);
      return !hasLost || Version.every((c) => !sentValue(s, op, c) || isMissing(c));
    }),

    /** A reported loss rests on a settled claim, after which the value was not sent. This needs `nothingSentSince`. */
    lossIsSettled: eachOperation((s, op) => {
      const { outcome, claim } = s.proof.told[op];
      const isBefore = (c: number) => c <= claim && claim <= s.proof.lastClaim[op] && s.proof.settled.has(claim);
      return outcome !== "lost" || Version.every((c) => !sentValue(s, op, c) || isBefore(c));
    }),

    // The order.

    /** A replica's copy and lineage go together. */
    knownFitsCopy: eachReplica((s, r) => goTogether(s, s.replica[r].version, s.known[r].version, s.known[r].since)),

    /** So do those in a promise. */
    reportFitsCopy: eachPromise((s, { copy, held, since }) => goTogether(s, copy, held, since)),

    /** So do a claim's base and parent, and the base was sent before the claim. */
    baseIsNewest: eachClaim((s, { base }, e) => isSent(s, base) && isLogged(s, e)),

    /** A claim is in its own lineage. */
    lineageHasItself: eachClaim((s, _claim, e) => s.lineages[e].has(e)),

    /** A claim's past has only sent versions up to its own. */
    pastIsEarlier: eachInPast((s, e, v) => s.proof.claim[e].isSent && v <= e && isSent(s, v)),

    /** The past includes the lineage. */
    pastHasLineage: eachAncestor((s, e, c) => s.proof.past[e].has(c)),

    /** As far back as the lineage reaches, the past has no other claims. */
    lineageHasPast: eachInPast(
      (s, e, c) => !isLogged(s, e) || !s.proof.claim[c].isSent || c <= sinceOf(s, e) || s.lineages[e].has(c),
    ),

    /** A claim's past includes the claim and its base. */
    pastHasEnds: eachClaim((s, { base }, c) => base < c && s.proof.past[c].has(c) && s.proof.past[c].has(base)),

    /** It has nothing between the two. */
    pastSkipsToBase: eachInPast((s, e, v) => v === e || v <= s.proof.claim[e].base),

    /** Up to any of its claims, a past is that claim's past. */
    pastIsChain: eachInPast(
      (s, e, d) =>
        !isLogged(s, e) ||
        !s.proof.claim[d].isSent ||
        Version.every((v) => v > d || s.proof.past[e].has(v) === s.proof.past[d].has(v)),
    ),

    /** A version in a gap of a past is marked as skipped or as passed. */
    gapsAreSkipped: eachInPast((s, e, v) =>
      Version.every((w) => w < v || w > e || s.proof.past[e].has(w) || s.proof.skippedBy[w] > 0 || s.proof.passedBy[w] > 0),
    ),

    /** A passed version lies between some claim and its base. */
    passedHasClaim: eachVersion((s, v) => {
      const e = s.proof.passedBy[v];
      return e === 0 || (s.proof.claim[e].isSent && s.proof.claim[e].base < v && v < e);
    }),

    /** A settled claim was sent, and a reply rests on it. */
    settledIsReplied: (s: State) => s.proof.settled.every((d) => s.proof.replied.has(d) && s.proof.claim[d].isSent),

    /** W replicas have accepted each version on which a reply rests. */
    acceptorsAreMany: (s: State) => s.proof.replied.every((v) => s.proof.acceptors[v].size >= write),

    /** They hold that copy or a newer one, and report nothing older to later claims. */
    acceptorsReport: eachVersion((s, v) =>
      s.proof.acceptors[v].every(
        (r) =>
          s.replica[r].version >= v && Version.every((w) => !s.promise[r][w].isMade || w <= v || s.promise[r][w].copy >= v),
      ),
    ),

    /** One of them is in each later quorum, so no claim passes over that version. */
    repliedIsNotPassed: eachClaim((s, { base }, e) => s.proof.replied.every((v) => v <= base || v >= e)),

    /** So no settled claim lies in a gap of any past. */
    settledIsInPast: eachInPast((s, e, v) => s.proof.settled.every((d) => d < v || d > e || s.proof.past[e].has(d))),
    /** What has taken effect by a settled claim is in each later lineage that reaches back so far. */
    winnersAreKnown: eachInPast(
      (s, d, c) =>
        !s.proof.settled.has(d) ||
        !s.proof.claim[c].isSent ||
        Version.every((e) => !s.proof.claim[e].isSent || e < d || c <= sinceOf(s, e) || s.lineages[e].has(c)),
    ),
  };
};

const OWNERS = ["ownersSorted", "ownersInTable", "ownersInList"] as const;
const LINKS = ["linksSorted", "linksInTable", "linksInList"] as const;
const PROMISES = ["promisesSorted", "promisesInTable", "promisesInList"] as const;
const REPORTS = ["reportsSorted", "reportsInTable", "reportsInList"] as const;
/** A replica promises a version above all that it has promised. */
const NEW_PROMISE = ["lastPromise", "promisesArePast"] as const;
/** A claim is sent only once. */
const NEW_CLAIM = ["linksInList"] as const;
/** A claim continues a whole lineage. */
const PARENT = [...NEW_CLAIM, "reportsInTable", "reportsAreWhole", "promisesArePast", "ancestorsAreEarlier"] as const;
/** A claim has a version that was not sent before. */
const UNSENT = [...NEW_CLAIM, "reportsInTable", "promisesHaveOwner", "ownersHaveBegun"] as const;
/** A claim's base and parent go together. */
const BASE = [...UNSENT, "baseIsNewest", "pastIsEarlier"] as const;
/** The pasts of settled claims agree. */
const AGREEMENT = ["settledIsInPast", "settledIsReplied", "pastIsChain", "baseIsNewest", "pastIsEarlier"] as const;

const premises: Premises<keyof ReturnType<typeof lemmas> | Spec["properties"][number]> = {
  "no errors": ["lastPromise", "swapsAreLinks", "ownersInList", "linksInList"],

  // Lists.
  ownersSorted: [],
  ownersInTable: OWNERS,
  ownersInList: OWNERS,
  linksSorted: [],
  linksInTable: ["reportsInTable"],
  linksInList: ["linksSorted"],
  promisesSorted: [],
  promisesInTable: NEW_PROMISE,
  promisesInList: [],
  reportsSorted: [...NEW_PROMISE, "reportsInTable"],
  reportsInTable: NEW_PROMISE,
  reportsInList: ["lastPromise"],
  copiesSorted: [],
  copiesHaveSource: [...OWNERS, "ownersHaveBegun"],
  swapsInTable: NEW_CLAIM,
  listsFit: ["lastPromise", "swapsAreLinks"],
  numbersFit: [],
  swapsAreLinks: [],

  // Replicas and owners.
  lastPromise: [],
  promisesArePast: ["lastPromise"],
  promisesRise: NEW_PROMISE,
  ownersHaveBegun: [],
  promisesHaveOwner: [...OWNERS, "ownersHaveBegun"],
  claimsHaveOwner: [...OWNERS, ...NEW_CLAIM],
  claimsAreFound: { followsFrom: [...OWNERS, "linksInList", "linksInTable", "claimsHaveOwner", "listsFit"] },
  idleIsBlank: [],
  copiesBecomeNewer: [],
  swapsFollowComparison: [],
  valuesFollowRequests: [...OWNERS, ...NEW_CLAIM, "copiesHaveSource", "promisesHaveOwner", "reportsInTable"],

  // Real time.
  acknowledgedIsKept: ["promisesInTable", "promisesArePast"],
  keepersAreMany: ["acknowledgedIsKept"],
  keepersAnswer: ["idleIsBlank"],
  keepersPromise: ["keepersAnswer", "ownersHaveBegun", "promisesHaveOwner"],
  putsAreNewer: ["keepersAreMany", "keepersAnswer", "ownersHaveBegun"],
  claimsAreNewer: { followsFrom: ["keepersAreMany", "keepersPromise", "quorumsAreLarge", "quorumsPromised"] },
  writesOwnVersion: [...OWNERS, "idleIsBlank"],
  putsOwnOneVersion: ["ownersHaveBegun", "ownersInTable", "reportsInTable", "promisesHaveOwner"],
  requestsAreRecorded: [],
  requestsAreKept: [],
  copiesAreKept: [],
  repliesEndOperation: [],
  repliesHaveCopy: ["ownersInTable", "putsOwnOneVersion"],
  refusedPutsSentNothing: ["putsOwnOneVersion", "ownersHaveBegun"],
  realTimeOrder: [
    "ownersInTable",
    "ownersHaveBegun",
    "copiesHaveSource",
    "writesOwnVersion",
    "putsAreNewer",
    "claimsAreNewer",
    "keepersAreMany",
    "keepersAnswer",
  ],

  // Claims.
  quorumsAreLarge: ["promisesInTable", ...REPORTS],
  quorumsPromised: NEW_PROMISE,
  passedIsRefused: { followsFrom: ["quorumsAreLarge", "quorumsPromised", "promisesRise", ...PROMISES, "listsFit"] },
  passedNumberIsRefused: { followsFrom: ["passedIsRefused", "swapsInTable", "listsFit"] },
  passedCopyIsRefused: { followsFrom: ["passedIsRefused", "swapsInTable", "copiesSorted", "listsFit"] },
  previousIsRefused: {
    followsFrom: ["quorumsAreLarge", "quorumsPromised", "promisesRise", ...PROMISES, "swapsInTable", "listsFit"],
  },
  skippedIsRefused: { followsFrom: ["quorumsAreLarge", "quorumsPromised", "promisesRise", ...REPORTS, "listsFit"] },
  swapsAreAtomic: { followsFrom: ["passedNumberIsRefused", "passedCopyIsRefused", "previousIsRefused"] },
  acceptedClaimsAreInherited: { followsFrom: ["skippedIsRefused", "linksInTable", "linksSorted", "listsFit"] },

  // Lineages.
  knownIsWhole: [...NEW_CLAIM, "linksInTable", "linksAreWhole"],
  reportsAreWhole: [...NEW_CLAIM, "knownIsWhole"],
  linksAreWhole: PARENT,
  onlyRestartsForget: [],
  swapsLearnOutcome: {
    followsFrom: [
      "onlyRestartsForget",
      "promisesInTable",
      ...REPORTS,
      "linksInTable",
      "linksAreWhole",
      "listsFit",
      "numbersFit",
    ],
  },
  ancestorsAreEarlier: PARENT,
  lineageUnfolds: [...PARENT, "linksAreWhole"],
  lineageIsChain: PARENT,
  missingIsSkipped: PARENT,
  skippedHasClaim: NEW_CLAIM,

  // Outcomes.
  inheritorsAreMany: LINKS,
  inheritorsReport: [...NEW_PROMISE, ...REPORTS, "promisesRise"],
  settledIsNotSkipped: { followsFrom: ["inheritorsAreMany", "inheritorsReport", "quorumsAreLarge", "quorumsPromised"] },
  settledIsInherited: { followsFrom: ["settledIsNotSkipped", "missingIsSkipped", "skippedHasClaim", "numbersFit"] },
  resentHasLost: ["ownersInTable", "claimsAreFound", "reportsInTable", "claimsHaveOwner"],
  toldHasEnded: [],
  winnerIsIncluded: ["ownersInTable", ...NEW_CLAIM, "linksInTable", "reportsInTable", "ancestorsAreEarlier", "idleIsBlank"],
  loserIsMissing: ["ownersInTable", "claimsAreFound", "reportsInTable", "claimsHaveOwner", "ownersHaveBegun", "toldHasEnded"],
  lossIsSettled: ["ownersInTable", "claimsAreFound", "claimsHaveOwner", "copiesHaveSource", "ownersHaveBegun", "toldHasEnded"],

  // The order.
  knownFitsCopy: [...UNSENT, ...LINKS, "copiesHaveSource"],
  copiesWereSent: { followsFrom: ["knownFitsCopy"] },
  reportFitsCopy: [...UNSENT, "knownFitsCopy"],
  pastIsEarlier: [...UNSENT, "promisesInTable", "promisesArePast", "reportFitsCopy"],
  pastHasLineage: ["ancestorsAreEarlier"],
  baseIsNewest: [...UNSENT, ...REPORTS, "promisesInTable", "promisesArePast", "reportFitsCopy"],
  lineageHasItself: [],
  lineageHasPast: [...BASE, "reportsAreWhole", "lineageHasItself"],
  pastHasEnds: ["promisesInTable", "promisesArePast"],
  pastSkipsToBase: ["promisesInTable", "reportFitsCopy", "pastIsEarlier"],
  pastIsChain: [...BASE, "pastHasEnds"],
  gapsAreSkipped: ["promisesInTable", "reportFitsCopy", "pastIsEarlier"],
  passedHasClaim: NEW_CLAIM,
  settledIsReplied: [],
  acceptorsAreMany: [],
  acceptorsReport: [...NEW_PROMISE, ...PROMISES, "promisesRise"],
  repliedIsNotPassed: { followsFrom: ["acceptorsAreMany", "acceptorsReport", "quorumsAreLarge", "quorumsPromised"] },
  settledIsInPast: {
    followsFrom: [
      "gapsAreSkipped",
      "passedHasClaim",
      "skippedHasClaim",
      "repliedIsNotPassed",
      "settledIsNotSkipped",
      "settledIsReplied",
      "numbersFit",
    ],
  },
  winnersAreKnown: {
    followsFrom: ["settledIsInherited", "pastIsEarlier", "pastHasLineage", "pastIsChain", "baseIsNewest", "lineageHasPast"],
  },
  confirmedSwapsHaveWon: [
    ...NEW_CLAIM,
    "winnerIsIncluded",
    "ancestorsAreEarlier",
    "pastHasLineage",
    "settledIsReplied",
    "claimsHaveOwner",
  ],
  refusedSwapsNeverWin: {
    followsFrom: [...AGREEMENT, "loserIsMissing", "lossIsSettled", "winnersAreKnown", "claimsHaveOwner", "numbersFit"],
  },
  swapsWinOnce: { followsFrom: [...AGREEMENT, "resentHasLost", "winnersAreKnown", "lineageHasPast", "claimsHaveOwner"] },
  claimsReadPredecessor: { followsFrom: [...AGREEMENT, "pastHasEnds", "pastSkipsToBase", "repliedIsNotPassed", "numbersFit"] },
};

const notes = [
  "writeBack and restarts are switches, which 0 turns off. With write-back, linearizability follows, but only on paper.",
  "It is for lineage=true and the default claim quorum, and no operation reuses the number of another.",
  "All requests use the same W and R, and no disk is lost.",
  "A run ends where it would use more than ten versions for each operation, which is an error in the spec.",
  "A table replaces the spec's loop over a lineage. That they agree is tested, not proved.",
];

export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    quorumCasWithTables,
    { replicas: 1, read: 1, write: 1, operations: 1, versions: 2, values: 1, writeBack: 0, restarts: 0 },
    {
      name: "proof",
      deadlockAllowed: "the operations or versions have run out",
      proof: { lemmas, premises, notes, assuming: ({ replicas, read, write }) => write + read > replicas && write <= replicas },
    },
  ),
];
