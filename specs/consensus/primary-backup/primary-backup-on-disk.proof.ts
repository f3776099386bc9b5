/**
 * Why primary-backup-on-disk.ts keeps both invariants, for any number of servers, views and operations, even if servers lose
 * their state. Run it with `quorate prove primary-backup-on-disk`.
 *
 * Call an operation of an acknowledged view *binding* if its primary has answered it there, or needs nobody else to do so. The
 * *heirs* of that view are its servers and those of later acknowledged views. Only an heir becomes a later primary. Every heir
 * that has its state has the binding operations, so every later view starts with them. An operation becomes binding only while
 * neither server has left the view. Until then they are its only heirs, and no later view has started.
 *
 * Before the first acknowledged view, a server that has lost its state may go back to an earlier view. All logs are empty then.
 *
 * Below, `v` and `w` are views, and the position `k` counts from 0.
 */
import type { AnySpec, Id, Instance, Premises, Read, Write } from "../../language/index.ts";
import { ghost, instancesOf, mapOf, range, spec } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { addLogValidity, createValidityProof } from "../log-validity.ts";
import { type PrimaryBackupOnDisk, primaryBackupOnDisk } from "./primary-backup-on-disk.ts";

type S = Id<"server">;

const primaryBackupWithHeirs = (constants: PrimaryBackupOnDisk) => {
  const plain = primaryBackupOnDisk(constants);
  const { accept, acknowledgeView, answer } = plain.actions;
  const ViewOrNone = range(0, constants.views);
  const proof = ghost({
    /** The first acknowledged view, and the last one that each server belongs to. */
    first: ViewOrNone,
    lastHeld: mapOf(plain.state.server.keys, ViewOrNone),
    /** How many operations each view has answered. */
    answered: mapOf(plain.state.view.keys, range(0, constants.operations)),
  });
  const state = { ...plain.state, proof };
  const withGhost = spec({
    name: "primary-backup-on-disk",
    state,
    init: { ...initOf(plain), proof: { first: 0, lastHeld: 0, answered: 0 } },
    actions: {
      ...plain.actions,
      // A step that overfills the backup's log would be an error in the spec, and is no step here.
      accept: {
        ...accept,
        guard: {
          ...accept.guard,
          room: (s: Pick<Read<typeof state>, "server">, { p }: { readonly p: S }) =>
            s.server[p].log.length < constants.operations,
        },
      },
      acknowledgeView: {
        ...acknowledgeView,
        effect: (s: Write<typeof state>, { v }: { readonly v: number }): undefined => {
          acknowledgeView.effect(s, { v });
          if (s.proof.first === 0) s.proof.first = v;
          for (const p of [s.view[v].primary, s.view[v].backup]) if (p !== null) s.proof.lastHeld[p] = v;
        },
      },
      answer: {
        ...answer,
        effect: (s: Write<typeof state>, { p }: { readonly p: S }): undefined => {
          answer.effect(s, { p });
          s.proof.answered[s.server[p].view] = s.server[p].log.length;
        },
      },
    },
  });
  return variantOf(plain, withGhost);
};

type Spec = ReturnType<typeof primaryBackupWithHeirs>;
type State = Read<Spec["state"]>;
type Log = State["answered"];

const isPrefix = (one: Log, other: Log) => one.length <= other.length && one.every((op, k) => op === other[k]);
const isEarly = (s: State, v: number) => s.proof.first === 0 || v < s.proof.first;
const hasReached = (s: State, p: S | null, v: number) => p !== null && (s.server[p].view >= v || s.lostIn[p] >= v);
const isIn = (s: State, p: S | null, v: number) => p !== null && s.server[p].view === v;
const isIntact = (s: State, v: number) =>
  s.view[v].isAcknowledged && !hasReached(s, s.view[v].primary, v + 1) && !hasReached(s, s.view[v].backup, v + 1);

const lemmas = ({ state }: Spec, { views, operations }: PrimaryBackupOnDisk) => {
  const [Server, View] = [state.server.keys, state.view.keys];
  const fits = (log: Log) => log.length >= 0 && log.length <= operations;
  const eachServer = (holds: (s: State, me: State["server"][S], p: S) => boolean) => (s: State) =>
    Server.every((p) => holds(s, s.server[p], p));
  const eachView = (holds: (s: State, view: State["view"][number], v: number) => boolean) => (s: State) =>
    View.every((v) => holds(s, s.view[v], v));
  const eachBinding = (holds: (s: State, v: number, k: number, op: number) => boolean) =>
    eachView((s, { log, primary, backup, stored, isAcknowledged }, v) =>
      log.every((op, k) => {
        const isReady = isAcknowledged && isIn(s, primary, v) && (backup === null || k < (stored ?? 0));
        return (!isReady && k >= s.proof.answered[v]) || holds(s, v, k, op);
      }),
    );

  return {
    /** No server is ahead of the view server. Repeating the types' ranges speeds up the derivations. */
    serversAreBehind: eachServer((s, { view, log }, p) => {
      const { latest } = s.viewServer;
      return (
        [view, s.lostIn[p], s.proof.lastHeld[p], s.proof.first].every((v) => v >= 0 && v <= latest) &&
        latest <= views &&
        fits(log) &&
        fits(s.answered)
      );
    }),

    /** A view is created, started, stored, acknowledged and used in this order. Without a backup it may start late. */
    viewsAreInOrder: eachView(
      (s, { primary, backup, start, stored, log, isAcknowledged }, v) =>
        fits(log) &&
        (v <= s.viewServer.latest ? primary !== null && primary !== backup : start === null && !isAcknowledged) &&
        (start === null ? log.length === 0 : start <= log.length) &&
        (stored === null || (backup !== null && start !== null && start <= stored && stored <= log.length)) &&
        s.proof.answered[v] <= (backup === null ? log.length : (stored ?? 0)) &&
        (isAcknowledged
          ? !isEarly(s, v) && (backup === null || (stored ?? -1) >= 0)
          : s.proof.answered[v] === 0 && log.length === (start ?? 0)),
    ),

    /** From the first acknowledged view on, there is a holder. */
    someHolder: (s: State) => s.proof.first === 0 || s.viewServer.holders.size > 0,

    /** Before that view, the servers' logs are empty. */
    earlyServers: eachServer((s, { view, log }) => !isEarly(s, view) || log.length === 0),

    /** Up to that view, each view starts with an empty log. */
    earlyViews: eachView((s, { start }, v) => !isEarly(s, v - 1) || (start ?? 0) === 0),

    /** Only then can a primary go back to before a view that it has started. */
    primaryStays: eachView(
      (s, { primary, start, log }, v) => start === null || hasReached(s, primary, v) || (isEarly(s, v - 1) && log.length === 0),
    ),

    /** The same holds for a backup that has stored a view's state. */
    backupStays: eachView(
      (s, { backup, stored }, v) => stored === null || hasReached(s, backup, v) || (isEarly(s, v - 1) && stored === 0),
    ),

    /** A primary has its state, and has executed a part of what its backup has accepted. */
    primaryHasLog: eachServer((s, me, p) => {
      if (me.view === 0 || s.view[me.view].primary !== p) return true;
      const { log, start, stored, backup } = s.view[me.view];
      return (
        s.lostIn[p] === 0 &&
        start !== null &&
        isPrefix(me.log, log) &&
        (me.forwarded ?? log.length) === log.length &&
        s.proof.answered[me.view] <= me.log.length &&
        (backup === null || me.log.length <= (stored ?? start))
      );
    }),

    /** A backup has what it has accepted, unless it has lost its state. */
    backupHasLog: eachServer((s, me, p) => {
      if (me.view === 0 || s.view[me.view].backup !== p) return true;
      const { log, stored } = s.view[me.view];
      return (
        stored !== null && s.lostIn[p] <= me.view && (s.lostIn[p] > 0 || (stored === me.log.length && isPrefix(me.log, log)))
      );
    }),

    /** `lastHeld` is an acknowledged view. */
    heldIsAcknowledged: eachServer((s, _me, p) => s.proof.lastHeld[p] === 0 || s.view[s.proof.lastHeld[p]].isAcknowledged),

    /** The holders are heirs of every acknowledged view. */
    holdersAreHeirs: eachView(
      (s, { isAcknowledged }, v) => !isAcknowledged || s.viewServer.holders.every((p) => s.proof.lastHeld[p] >= v),
    ),

    /** So are the primaries of later views. */
    primariesAreHeirs: eachView((s, { primary }, w) =>
      View.every(
        (v) =>
          v >= w || w > s.viewServer.latest || primary === null || !s.view[v].isAcknowledged || s.proof.lastHeld[primary] >= v,
      ),
    ),

    /** Until one of its servers leaves it, an acknowledged view has no other heirs. */
    intactHasNoHeirs: eachView((s, { primary, backup }, v) =>
      Server.every((p) => !isIntact(s, v) || s.proof.lastHeld[p] < v || p === primary || p === backup),
    ),

    /** Until then, no later view starts. */
    intactIsLast: eachView((s, _view, v) => View.every((w) => !isIntact(s, v) || w <= v || s.view[w].start === null)),

    /** An heir has each binding operation, unless it has lost its state, or is the primary that may yet execute it. */
    bindingInHeirs: eachBinding((s, v, k, op) =>
      Server.every((p) => {
        const { view, log } = s.server[p];
        const isExcused = s.lostIn[p] > 0 || (view === v && s.view[v].primary === p);
        return s.proof.lastHeld[p] < v || (hasReached(s, p, v) && (isExcused || (k < log.length && log[k] === op)));
      }),
    ),

    /** Every later view starts with it. This is the heart of the proof. */
    bindingInViews: eachBinding((s, v, k, op) =>
      View.every((w) => {
        const { start, log } = s.view[w];
        return w <= v || start === null || (k < start && log[k] === op);
      }),
    ),

    /** Every answer comes from some view. */
    answeredHasSource: (s: State) =>
      s.answered.every((op, k) => View.some((v) => k < s.proof.answered[v] && s.view[v].log[k] === op)),

    /** So the holders have it. */
    answeredInHolders: eachServer((s, { log }, p) =>
      s.answered.every((op, k) => !s.viewServer.holders.has(p) || s.lostIn[p] > 0 || (k < log.length && log[k] === op)),
    ),

    /** This says nothing new. It shows the solver the last answer. */
    lastAnswer: ({ answered }: State) => answered.length === 0 || answered[answered.length - 1] >= 0,
  };
};

const BASICS = [
  "someHolder",
  "earlyServers",
  "earlyViews",
  "primaryStays",
  "backupStays",
  "primaryHasLog",
  "backupHasLog",
] as const;
const HEIRS = [...BASICS, "heldIsAcknowledged", "primariesAreHeirs", "intactHasNoHeirs", "intactIsLast"] as const;

const premises: Premises<keyof ReturnType<typeof lemmas> | Spec["properties"][number]> = {
  "*": ["serversAreBehind", "viewsAreInOrder"],
  "no errors": BASICS,
  serversAreBehind: BASICS,
  viewsAreInOrder: BASICS,
  someHolder: [],
  earlyServers: BASICS,
  earlyViews: BASICS,
  primaryStays: BASICS,
  backupStays: BASICS,
  primaryHasLog: BASICS,
  backupHasLog: BASICS,
  heldIsAcknowledged: [],
  holdersAreHeirs: [],
  primariesAreHeirs: ["someHolder", "holdersAreHeirs"],
  intactHasNoHeirs: HEIRS,
  intactIsLast: HEIRS,
  bindingInHeirs: [...HEIRS, "bindingInViews"],
  bindingInViews: [...HEIRS, "bindingInHeirs"],
  answeredHasSource: BASICS,
  answeredInHolders: { followsFrom: ["answeredHasSource", "holdersAreHeirs", "bindingInHeirs", "primaryHasLog"] },
  lastAnswer: [],
  singleCopy: { followsFrom: ["answeredHasSource", "bindingInViews", "primaryHasLog"] },
  answeredSurvives: { followsFrom: ["answeredInHolders", "lastAnswer"] },
  replicatedLog: ["singleCopy"],
};

const properties = ["singleCopy", "answeredSurvives", "replicatedLog"];

const notes = [
  "A run ends where a backup would overfill its log, which is an error in the spec.",
  "Without stateLoss, the spec has only some of these runs. That is tested, not proved.",
];

// Validity.

export const addValidity = (plain: ReturnType<typeof primaryBackupOnDisk>): AnySpec => {
  const [Server, View] = [plain.state.server.keys, plain.state.view.keys];
  return addLogValidity(plain, {
    everyCommand: (s, test) =>
      s.answered.every(test) &&
      Server.every((p) => s.server[p].log.every(test)) &&
      View.every((v) => s.view[v].log.every(test)),
    proposals: ["forward"],
    isLogged: (s, { p, op }: { p: S; op: number }) => s.view[s.server[p].view].log.includes(op),
    isCommitted: (s, command) => s.answered.includes(command),
  });
};

export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    primaryBackupWithHeirs,
    { servers: 2, views: 1, operations: 1, values: 1, stateLoss: true, refines: true },
    { name: "proof", proof: { properties, lemmas, premises, notes } },
  ),
  instancesOf(import.meta.url)(
    (constants: PrimaryBackupOnDisk) => addValidity(primaryBackupOnDisk(constants)),
    { servers: 2, views: 1, operations: 1, values: 1, stateLoss: true, requests: true, refines: false },
    { name: "proof-validity", proof: createValidityProof({ notes }) },
  ),
];
