// What each record of the log means, and which records say the same as a whole log.
import { entries } from "../../runtime/buckets.ts";
import type { Lsn } from "../../runtime/core.ts";
import { drop, hold } from "./coordinator.ts";
import { textsOf, withText } from "./forgotten.ts";
import type { CommitRecord, CoordinatorCheckpoint, Inherited } from "./messages.ts";
import { entryOf, keep, keepAccount, settle } from "./participant.ts";
import { allRemembered, remember, remembered } from "./remembered.ts";
import { commitRules } from "./rules.ts";
import type { Coordinator, Participant, Site, Transaction } from "./state.ts";
import { keyOf, latest } from "./transaction-id.ts";

type Apply = {
  readonly [R in CommitRecord as R["type"]]: (state: Site, record: R, at?: Lsn) => void;
};

const only =
  <Role extends Site["role"], R extends CommitRecord>(
    role: Role,
    apply: (state: Extract<Site, { role: Role }>, record: R, at: Lsn) => void,
  ) =>
  (state: Site, record: R, at = 0): void => {
    if (state.role !== role)
      throw new RangeError(
        `the log has a record of a ${role}, ${record.type}: this node was no ${state.role}`,
      );
    apply(state as Extract<Site, { role: Role }>, record, at);
  };

/** As far as the log knows it. The coordinator adds who takes part, and what it has heard. */
const logged = (
  { tx, transfer, outcome }: CoordinatorCheckpoint["transactions"][number],
  decidedAt: Lsn,
): Transaction => ({
  tx,
  transfer,
  stores: [],
  writers: [],
  askers: [],
  tries: 0,
  asksAfter: 0,
  outcome,
  decidedAt,
  yes: [],
  done: [],
});

const byKey = (all: readonly Inherited[]): Coordinator["inherited"] =>
  Object.fromEntries(all.map((one) => [keyOf(one.tx), one]));

export const apply: Apply = {
  started: only("coordinator", (state, { start }) => {
    state.start = start;
  }),
  collecting: only("coordinator", (state, { tx, transfer }) =>
    hold({ state }, logged({ tx, transfer, outcome: null }, 0)),
  ),
  decided: only("coordinator", (state, record, at) => {
    hold({ state }, logged(record, at));
    remember({ state }, remembered(record, at));
  }),
  end: only("coordinator", (state, { tx, outcome }) => {
    const ended = state.transactions[keyOf(tx)];
    if (ended?.outcome === null)
      remember({ state }, remembered({ transfer: ended.transfer, outcome }, 0));
    drop({ state }, tx);
  }),
  forgotten: only("coordinator", (state, { ids }) => {
    state.remembered = { ...state.remembered, gone: withText(state.remembered.gone, ids) };
  }),
  coordinatorCheckpoint: only("coordinator", (state, record) => {
    state.start = record.start;
    state.transactions = {};
    state.remembered = { ...state.remembered, young: {}, size: 0, old: {} };
    for (const one of record.transactions) hold({ state }, logged(one, 0));
    for (const one of record.remembered) remember({ state }, { ...one, at: 0 });
    if (record.successor === undefined) return;
    const { term, isReady, inherited, resolved } = record.successor;
    Object.assign(state, { term, resolved, inherited: byKey(inherited) });
    if (isReady) delete state.reports;
    else state.reports = {};
  }),

  succeeding: only("coordinator", (state, { term }) => {
    state.term = term;
    state.reports = {};
  }),
  succeeded: only("coordinator", (state, { start, inherited }, at) => {
    delete state.reports;
    state.start = start;
    state.inherited = byKey(inherited);
    state.inheritedAt = at;
  }),
  resolved: only("coordinator", (state, { tx, decision }, at) => {
    const one = state.inherited[keyOf(tx)];
    if (one !== undefined) state.inherited[keyOf(tx)] = { ...one, decision };
    state.inheritedAt = at;
    state.resolved = [...(state.resolved ?? []), { tx, decision }];
  }),
  released: only("coordinator", (state, { tx }) => {
    delete state.inherited[keyOf(tx)];
  }),

  fenced: only("participant", (state, { term }) => {
    state.term = term;
  }),
  opened: only("participant", (state, { account, amount }, at) =>
    keepAccount({ state }, account, { opened: amount, balance: amount, at, lock: null }),
  ),
  prepared: only("participant", (state, { tx, low, redo, writers, id }, at) => {
    state.low = latest(state.low, low);
    keep({ state }, { tx, state: "prepared", redo, writers, at, ...(id !== undefined && { id }) });
  }),
  carriedOut: only("participant", (state, { tx, decision }, at) => {
    // Of one that refused there is nothing to undo; and a log that keeps what it may forget can begin in between.
    const { redo = [], writers = [] } = entryOf({ state }, tx) ?? {};
    settle({ state }, { tx, state: "prepared", redo, writers, at }, decision);
  }),
  participantCheckpoint: only(
    "participant",
    (state, { low, accounts, transactions, joining, since, term }) => {
      if (term !== undefined) state.term = term;
      if (since !== undefined) state.since = since;
      else if (state.joining !== undefined && joining === undefined) state.since = low;
      if (joining === undefined) delete state.joining;
      else state.joining = joining;
      state.low = latest(state.low, low);
      state.accounts = {};
      state.transactions = {};
      for (const { account, opened, balance } of accounts)
        keepAccount({ state }, account, { opened, balance, at: 0, lock: null });
      for (const one of transactions) keep({ state }, { ...one, at: 0 });
    },
  ),
};

/** What is written again is at most a few times what was written since, however many ids there are. */
export const isLong = (state: Site, records: number): boolean =>
  records >
  state.config.limits.log +
    (state.role === "coordinator" ? Math.floor(state.remembered.gone.size / 8) : 0);

/** All but the forgotten ids is one record, so that it is on disk as a whole or not at all. */
export function* checkpoint(state: Site, rules = commitRules): Iterable<CommitRecord> {
  if (state.role === "coordinator") {
    for (const ids of textsOf(state.remembered.gone)) yield { type: "forgotten", ids };
    yield {
      type: "coordinatorCheckpoint",
      start: state.start,
      transactions: rules.kept(
        Object.values(state.transactions).map(({ tx, transfer, outcome }) => ({
          tx,
          transfer,
          outcome,
        })),
      ),
      remembered: allRemembered(state.remembered).map(({ id, digest, outcome }) => ({
        id,
        digest,
        outcome,
      })),
      ...(state.term !== undefined && {
        successor: {
          term: state.term,
          isReady: state.reports === undefined,
          inherited: Object.values(state.inherited),
          resolved: state.resolved ?? [],
        },
      }),
    };
  } else yield storeCheckpoint(state, rules);
}

export const storeCheckpoint = (
  state: Participant,
  rules = commitRules,
): Extract<CommitRecord, { type: "participantCheckpoint" }> => ({
  type: "participantCheckpoint",
  low: state.low,
  ...(state.joining !== undefined && { joining: state.joining }),
  ...(state.since !== undefined && { since: state.since }),
  ...(state.term !== undefined && { term: state.term }),
  accounts: entries(state.accounts).map(([account, { opened, balance }]) => ({
    account,
    opened,
    balance,
  })),
  transactions: rules.kept(Object.values(state.transactions).map(({ at, ...entry }) => entry)),
});
