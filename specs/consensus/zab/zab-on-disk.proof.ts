/**
 * Why zab-on-disk.ts keeps total order, primary order and primary integrity, for any number of servers, epochs, transactions
 * and commands. Run it with `quorate prove zab-on-disk`.
 *
 * 1. Histories. Each epoch has one history, which only grows. Histories that share a transaction share all before it.
 * 2. Leaders. Call a position of an epoch's history *open* if a majority has stored it in that epoch, or still can. A later
 *    leader is as recent as one of that majority, so it has the transaction. Half a synchronization does no harm, because it
 *    keeps what the server has acknowledged and its new leader has too.
 * 3. Commits. The first epoch that commits a position has not inherited that commit, so the position is open there.
 *
 * Below, `e` and `u` are epochs, and the positions `k` and `q` count from 0.
 */
import { type AnySpec, type Id, type Instance, instancesOf, type Premises, type Read, range } from "../../language/index.ts";
import { addFinality } from "../log-finality.ts";
import { addLogValidity, createValidityProof } from "../log-validity.ts";
import { type ZabOnDisk, zabOnDisk } from "./zab-on-disk.ts";

type Spec = ReturnType<typeof zabOnDisk>;
type State = Read<Spec["state"]>;
type S = Id<"server">;
type History = State["server"][S]["history"];
type Recency = State["epoch"][number]["recency"][S];

const has = (history: History, k: number, epoch: number) => k < history.length && history[k].epoch === epoch;
const isSame = (one: History[number], other: History[number]) => one.epoch === other.epoch && one.value === other.value;
const match = (one: History, other: History) =>
  one.every(({ epoch }, k) => !has(other, k, epoch) || one.every((entry, q) => q > k || isSame(entry, other[q])));
const isSorted = (history: History) => history.every(({ epoch }, k) => history.every((old, q) => q > k || old.epoch <= epoch));
const isRooted = (s: State, history: History) => history.every(({ epoch }, k) => has(s.epoch[epoch].history, k, epoch));
const isLed = (s: State, e: number) => s.epoch[e].start !== null;
const hasStored = (s: State, p: S, e: number, k: number) => (s.epoch[e].stored[p] ?? -1) > k;
/** Whether a server is as recent as one that has joined `e`, and has a transaction of `epoch` at `k`. */
const isAsRecent = ({ currentEpoch, lastEpoch, length }: Recency, e: number, k: number, epoch: number) =>
  currentEpoch > e || (currentEpoch === e && (lastEpoch > epoch || (lastEpoch === epoch && length > k)));

/** Adds the properties that only this proof states. A test also adds them to the spec's mutants. */
export const strengthen = (plain: Spec): Spec => {
  const [Server, Epoch] = [plain.state.server.keys, plain.state.epoch.keys];
  /** The spec's `acknowledgedIsKept`, for each transaction: a server keeps what it has acknowledged until a later leader lacks it. */
  const storedIsKept = (s: State) =>
    Server.every((p) => {
      const { currentEpoch: e, history, acknowledged } = s.server[p];
      if (e === 0) return Epoch.every((u) => s.epoch[u].stored[p] === null);
      return s.epoch[e].history.every(({ epoch }, k) => {
        const isAcknowledged = hasStored(s, p, e, k) || k < (s.epoch[e].start ?? 0);
        const isLost = Epoch.some((u) => u > e && isLed(s, u) && !has(s.epoch[u].history, k, epoch));
        return !isAcknowledged || isLost || (k < acknowledged && has(history, k, epoch));
      });
    });
  const extended = {
    ...plain,
    invariants: { ...plain.invariants, storedIsKept },
    properties: [...plain.properties, "storedIsKept"],
  };
  return addFinality(
    extended as Spec,
    Epoch,
    (s, e) => ({ log: s.epoch[e].history, commitIndex: s.epoch[e].committed }),
    isSame,
  );
};

const lemmas = ({ state }: Spec, { servers, epochs, transactions }: ZabOnDisk) => {
  const [Server, Epoch, Position] = [state.server.keys, state.epoch.keys, range(0, transactions - 1)];
  const isMajority = (holds: (p: S) => boolean) => Server.count(holds) * 2 > servers;
  const isWithin = (history: History, e: number) =>
    history.length >= 0 &&
    history.length <= transactions &&
    e <= epochs &&
    history.every(({ epoch }) => epoch >= 1 && epoch <= e);
  const eachServer = (holds: (s: State, me: State["server"][S], p: S) => boolean) => (s: State) =>
    Server.every((p) => holds(s, s.server[p], p));
  const eachEpoch = (holds: (s: State, said: State["epoch"][number], e: number) => boolean) => (s: State) =>
    Epoch.every((e) => holds(s, s.epoch[e], e));
  const eachOpen = (holds: (s: State, e: number, k: number, epoch: number) => boolean) =>
    eachEpoch((s, { history }, e) =>
      history.every(
        ({ epoch }, k) => !isMajority((p) => s.server[p].acceptedEpoch <= e || hasStored(s, p, e, k)) || holds(s, e, k, epoch),
      ),
    );
  const eachCommit = (holds: (s: State, e: number, k: number) => boolean) =>
    eachEpoch((s, { committed }, e) => Position.every((k) => k >= committed || holds(s, e, k)));
  const isInherited = (s: State, e: number, k: number) => Epoch.some((u) => u < e && k < s.epoch[u].committed);
  const isInLeaders = (s: State, e: number, k: number) =>
    Epoch.every(
      (u) => u < e || !isLed(s, u) || (k < s.epoch[u].history.length && isSame(s.epoch[e].history[k], s.epoch[u].history[k])),
    );

  return {
    // 1. Histories.

    /** An epoch without a leader has no history. */
    unledIsEmpty: eachEpoch((s, { history, committed }, e) => isLed(s, e) || (history.length === 0 && committed === 0)),

    /** An epoch's history has no transaction of a later epoch. Repeating the types' ranges speeds up the derivations. */
    sentWithin: eachEpoch(
      (_s, { history, committed }, e) => isWithin(history, e) && committed >= 0 && committed <= transactions,
    ),

    /** A server has neither a transaction nor a current epoch beyond the epoch that it has accepted. */
    ownWithin: eachServer(
      (_s, me) =>
        isWithin(me.history, me.acceptedEpoch) &&
        me.currentEpoch <= me.acceptedEpoch &&
        me.delivered.length >= 0 &&
        me.delivered.length <= transactions,
    ),

    /** A transaction is at the same position in the history of the epoch that proposed it. */
    sentRooted: eachEpoch((s, { history }) => isRooted(s, history)),

    /** So is each transaction in a server's history. */
    ownRooted: eachServer((s, { history }) => isRooted(s, history)),

    /** The histories of two epochs match: if they share a transaction, they share all before it. */
    sentMatches: eachEpoch((s, { history }) => Epoch.every((u) => match(history, s.epoch[u].history))),

    /** A server's history matches that of every epoch. */
    ownMatches: eachServer((s, { history }) => Epoch.every((u) => match(history, s.epoch[u].history))),

    /** So the histories of any two servers match. */
    serversMatch: eachServer((s, { history }) => Server.every((p) => match(history, s.server[p].history))),

    /** So a server's history is a prefix of that of its last transaction's epoch. */
    ownIsPrefix: eachServer((s, { history }) => {
      if (history.length === 0) return true;
      const whole = s.epoch[history[history.length - 1].epoch].history;
      return history.length <= whole.length && history.every(({ epoch }, k) => epoch === whole[k].epoch);
    }),

    /** Epochs never fall along an epoch's history. */
    sentIsSorted: eachEpoch((_s, { history }) => isSorted(history)),

    /** Nor do they fall along a server's. */
    ownIsSorted: eachServer((_s, { history }) => isSorted(history)),

    /** A leader starts with exactly the transactions of earlier epochs. */
    startIsOld: eachEpoch(
      (_s, { start, history }, e) =>
        start === null || (start >= 0 && start <= history.length && history.every(({ epoch }, k) => epoch < e === k < start)),
    ),

    /** A server acknowledges only in epochs that it has joined, and at least what their leaders started with. */
    storedIsPast: eachEpoch((s, { start, stored, history }, e) =>
      Server.every((p) => {
        const length = stored[p];
        if (length === null) return s.server[p].currentEpoch !== e;
        return s.server[p].currentEpoch >= e && start !== null && start <= length && length <= history.length;
      }),
    ),

    /** A synchronized server has a prefix of its leader's history. */
    syncedIsPrefix: eachServer(
      (s, { currentEpoch: e, acceptedEpoch, history }, p) =>
        e === 0 ||
        e < acceptedEpoch ||
        (s.epoch[e].stored[p] === history.length && history.every((entry, k) => isSame(entry, s.epoch[e].history[k]))),
    ),

    // 2. Leaders.

    /** A leader has an epoch. */
    leaderHasEpoch: eachServer((_s, me) => !me.isLeader || me.acceptedEpoch > 0),

    /** A promise stays on disk. */
    promiseIsKept: eachEpoch((s, { promisers }, e) => promisers.every((p) => s.server[p].acceptedEpoch >= e)),

    /** A majority has reached the epoch of each leader. */
    majorityHasEpoch: eachEpoch((s, _said, e) => !isLed(s, e) || isMajority((p) => s.server[p].acceptedEpoch >= e)),

    /** A server joins only an epoch with a leader. */
    joinedIsLed: eachServer((s, { currentEpoch }) => currentEpoch === 0 || isLed(s, currentEpoch)),

    /** So a majority has reached the epoch that any server has joined. */
    majorityHasJoined: eachServer(
      (s, { currentEpoch }) => currentEpoch <= 0 || isMajority((p) => s.server[p].acceptedEpoch >= currentEpoch),
    ),

    /** A server's later leader started with each open transaction. */
    openInStart: eachOpen((s, e, k, epoch) =>
      Server.every((p) => {
        const u = s.server[p].acceptedEpoch;
        return u <= e || !isLed(s, u) || (k < (s.epoch[u].start ?? 0) && has(s.epoch[u].history, k, epoch));
      }),
    ),

    /** A history that ends with one of its leader's transactions is a prefix of the leader's. */
    matchIsPrefix: eachServer(
      (s, { acceptedEpoch: e, history }) =>
        e <= 0 ||
        history.every(
          ({ epoch }, k) =>
            !has(s.epoch[e].history, history.length - 1, history[history.length - 1].epoch) ||
            s.epoch[e].history[k].epoch === epoch,
        ),
    ),

    /** A server that has stored an open transaction, or has joined a later epoch, has it among those it has acknowledged. */
    openOnDisks: eachOpen((s, e, k, epoch) =>
      Server.every((p) => {
        const { currentEpoch, acknowledged, history } = s.server[p];
        return (currentEpoch <= e && !hasStored(s, p, e, k)) || (k < acknowledged && has(history, k, epoch));
      }),
    ),

    /** Its later promises show that. */
    openInPromises: eachOpen((s, e, k, epoch) =>
      Epoch.every((u) =>
        Server.every(
          (p) =>
            u <= e || !s.epoch[u].promisers.has(p) || !hasStored(s, p, e, k) || isAsRecent(s.epoch[u].recency[p], e, k, epoch),
        ),
      ),
    ),

    /** A server that is as recent has the transaction too. */
    openInRecent: eachOpen((s, e, k, epoch) =>
      Server.every((p) => {
        const { currentEpoch, history } = s.server[p];
        const lastEpoch = history.length === 0 ? 0 : history[history.length - 1].epoch;
        return !isAsRecent({ currentEpoch, lastEpoch, length: history.length }, e, k, epoch) || has(history, k, epoch);
      }),
    ),

    /** Every later leader has every open transaction. This is the heart of the proof. */
    openInLeaders: eachOpen((s, e, k, epoch) =>
      Epoch.every((u) => u <= e || !isLed(s, u) || has(s.epoch[u].history, k, epoch)),
    ),

    // 3. Commits.

    /** A commit is inherited, or a majority has stored it. */
    commitIsStored: eachCommit(
      (s, e, k) => isInherited(s, e, k) || (k < s.epoch[e].history.length && isMajority((p) => hasStored(s, p, e, k))),
    ),

    /** In the second case, every later leader has it. */
    ownCommitInLeaders: eachCommit((s, e, k) => isInherited(s, e, k) || isInLeaders(s, e, k)),

    /** That is the case in the first epoch that commits a position. */
    firstCommitInLeaders: eachCommit((s, e, k) => {
      const first = Epoch.values.find((u) => k < s.epoch[u].committed);
      return first !== undefined && first <= e && isInLeaders(s, first, k);
    }),

    /** So every later leader has every commit. */
    commitInLeaders: eachCommit(isInLeaders),

    /** Each epoch has what it has committed, and later leaders start with it. */
    commitIsInHistory: eachEpoch(
      (s, { committed, history }, e) =>
        committed === 0 ||
        (committed <= history.length &&
          history[committed - 1].epoch <= e &&
          Epoch.every((u) => u <= e || committed <= (s.epoch[u].start ?? committed))),
    ),

    /** A server delivers what its epoch or an earlier one has committed. */
    deliveredWasCommitted: eachServer((s, me) =>
      me.delivered.every((entry, k) =>
        Epoch.some((u) => u <= me.acceptedEpoch && k < s.epoch[u].committed && isSame(entry, s.epoch[u].history[k])),
      ),
    ),

    /** No two epochs commit different transactions at one position. */
    commitsAgree: eachCommit((s, e, k) =>
      Epoch.every((u) => k >= s.epoch[u].committed || isSame(s.epoch[e].history[k], s.epoch[u].history[k])),
    ),
  };
};

const premises: Premises<keyof ReturnType<typeof lemmas> | Spec["properties"][number] | "commitsAreFinal" | "storedIsKept"> = {
  "*": ["unledIsEmpty", "sentWithin", "ownWithin"],
  "no errors": ["commitIsInHistory", "leaderHasEpoch"],

  unledIsEmpty: [],
  sentWithin: [],
  ownWithin: [],
  sentRooted: ["ownRooted"],
  ownRooted: ["sentRooted"],
  sentMatches: { uses: ["sentRooted"], actions: { newLeader: ["ownMatches"] } },
  ownMatches: {
    uses: ["sentMatches"],
    actions: { newLeader: ["serversMatch"], propose: ["ownRooted"], ack: ["sentMatches", "syncedIsPrefix"] },
  },
  serversMatch: { followsFrom: ["ownMatches", "ownRooted"] },
  sentIsSorted: { followsFrom: ["sentMatches", "sentRooted"] },
  ownIsSorted: { followsFrom: ["ownMatches", "ownRooted"] },
  ownIsPrefix: { followsFrom: ["ownMatches", "ownRooted"] },
  startIsOld: ["ownRooted"],
  storedIsPast: ["syncedIsPrefix"],
  syncedIsPrefix: { uses: ["storedIsPast"], actions: { writeEpoch: ["ownMatches"] } },

  leaderHasEpoch: [],
  promiseIsKept: [],
  majorityHasEpoch: ["promiseIsKept"],
  openOnDisks: {
    uses: ["storedIsPast", "majorityHasJoined"],
    actions: {
      writeHistory: ["storedIsPast", "openInStart", "ownMatches"],
      writeEpoch: ["openInStart", "matchIsPrefix"],
      ack: ["syncedIsPrefix"],
    },
  },
  majorityHasJoined: { followsFrom: ["majorityHasEpoch", "joinedIsLed"] },
  joinedIsLed: [],
  openInStart: { followsFrom: ["openInLeaders", "startIsOld"] },
  matchIsPrefix: { followsFrom: ["ownMatches"] },
  openInPromises: {
    uses: ["storedIsPast", "promiseIsKept"],
    actions: {
      newEpoch: ["storedIsPast", "openOnDisks", "ownIsSorted"],
      ackEpoch: ["storedIsPast", "openOnDisks", "ownIsSorted"],
    },
  },
  openInRecent: { followsFrom: ["openOnDisks", "openInLeaders", "storedIsPast", "startIsOld", "ownIsPrefix"] },
  openInLeaders: {
    uses: ["storedIsPast", "majorityHasEpoch"],
    actions: { newLeader: ["storedIsPast", "majorityHasEpoch", "promiseIsKept", "openInPromises", "openInRecent"] },
  },

  commitIsStored: { uses: ["storedIsPast", "syncedIsPrefix"], actions: { newLeader: ["deliveredWasCommitted"] } },
  ownCommitInLeaders: { followsFrom: ["commitIsStored", "openInLeaders", "sentMatches"] },
  firstCommitInLeaders: { followsFrom: ["ownCommitInLeaders"] },
  commitInLeaders: { followsFrom: ["firstCommitInLeaders"] },
  commitIsInHistory: { followsFrom: ["commitInLeaders", "startIsOld"] },
  deliveredWasCommitted: ["commitIsInHistory"],
  commitsAgree: { followsFrom: ["commitInLeaders"] },

  commitsAreFinal: [],
  storedIsKept: {
    uses: ["storedIsPast"],
    actions: { writeHistory: ["ownMatches"], writeEpoch: ["matchIsPrefix"], ack: ["storedIsPast", "syncedIsPrefix"] },
  },
  totalOrder: { followsFrom: ["commitsAgree", "deliveredWasCommitted", "commitIsInHistory"] },
  primaryOrder: { followsFrom: ["commitsAgree", "deliveredWasCommitted", "commitIsInHistory", "sentIsSorted"] },
  leaderHasCommitted: { followsFrom: ["commitInLeaders", "commitIsInHistory", "startIsOld"] },
};

const notes = ["The spec assumes that no two leaders take the same epoch, and that no disk is lost."];

// Validity.

export const addValidity = (plain: Spec): AnySpec => {
  const [Server, Epoch] = [plain.state.server.keys, plain.state.epoch.keys];
  return addLogValidity(plain, {
    everyCommand: (s, test) => {
      const passes = (history: History) => history.every(({ value }) => test(value));
      return (
        Server.every((p) => passes(s.server[p].history) && passes(s.server[p].delivered)) &&
        Epoch.every((e) => passes(s.epoch[e].history))
      );
    },
    proposals: ["propose"],
    isLogged: (s, { p, value }: { p: S; value: number }) => s.epoch[s.server[p].acceptedEpoch].history.at(-1)?.value === value,
    isCommitted: (s, command) => Server.some((p) => s.server[p].delivered.some(({ value }) => value === command)),
  });
};

export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    (constants: ZabOnDisk) => strengthen(zabOnDisk(constants)),
    { servers: 2, epochs: 1, transactions: 1, values: 1, restarts: true },
    { name: "proof", proof: { lemmas, premises, notes } },
  ),
  instancesOf(import.meta.url)(
    (constants: ZabOnDisk) => addValidity(zabOnDisk(constants)),
    { servers: 2, epochs: 1, transactions: 1, values: 1, restarts: true, requests: true },
    { name: "proof-validity", proof: createValidityProof({ properties: ["savedIsDelivered"], notes }) },
  ),
];
