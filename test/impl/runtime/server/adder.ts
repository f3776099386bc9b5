// A sample protocol in which two nodes sum the same numbers. A number is on both disks before it is
// acknowledged. It uses every kind of effect: records, messages, replies, timers, choices and
// discards.
import { current, type Draft, produce } from "immer";
import { isMatching, match, P } from "ts-pattern";
import type { Core, Effect, Lsn, NodeId, Step } from "../../../../impl/runtime/core.ts";

/** A number that was added, with the id of its request. */
interface Entry {
  readonly id: string;
  readonly amount: number;
}

interface State {
  readonly peer: NodeId;
  readonly lsn: Lsn;
  /** The amount and log position for each request id. */
  readonly added: Readonly<Record<string, { readonly amount: number; readonly lsn: Lsn }>>;
  /** Requests that wait for the peer. */
  readonly pending: Readonly<Record<string, { readonly session: string; readonly seq: number }>>;
  readonly tossing: readonly { readonly session: string; readonly seq: number }[];
  readonly total: number;
  readonly sinceSnapshot: number;
}

export interface Adder {
  readonly config: { readonly peer: NodeId };
  readonly state: State;
  readonly message:
    | ({ readonly type: "Copy" } & Entry)
    | { readonly type: "Copied"; readonly id: string };
  readonly record:
    | ({ readonly type: "Added" } & Entry)
    | { readonly type: "Snapshot"; readonly entries: readonly Entry[] };
  readonly command:
    | { readonly type: "Add"; readonly amount: number }
    | { readonly type: "Sum" }
    | { readonly type: "Toss"; readonly of: number };
  readonly result:
    | { readonly type: "Total"; readonly total: number }
    | { readonly type: "Tossed"; readonly index: number };
  readonly timer: "again";
}

export const isMessage = isMatching(
  P.union(
    { type: "Copy", id: P.string, amount: P.number } as const,
    { type: "Copied", id: P.string } as const,
  ),
);
export const isCommand = isMatching(
  P.union(
    { type: "Add", amount: P.number } as const,
    { type: "Sum" } as const,
    { type: "Toss", of: P.number } as const,
  ),
);
export const isResult = isMatching(
  P.union(
    { type: "Total", total: P.number } as const,
    { type: "Tossed", index: P.number } as const,
  ),
);

type Effects = Effect<Adder>[];

const RECORDS_PER_SNAPSHOT = 40;

const edit = (
  state: State,
  change: (draft: Draft<State>, effects: Effects) => void,
): Step<Adder> => {
  const effects: Effects = [];
  return { state: produce(state, (draft) => change(draft, effects)), effects: effects };
};

const write = (draft: Draft<State>, effects: Effects, { id, amount }: Entry): void => {
  effects.push({ kind: "append", lsn: ++draft.lsn, records: [{ type: "Added", id, amount }] });
  draft.added[id] = { amount, lsn: draft.lsn };
  draft.total += amount;
  if (++draft.sinceSnapshot < RECORDS_PER_SNAPSHOT) return;
  const entries = Object.entries(current(draft.added)).map(([key, entry]) => ({
    id: key,
    amount: entry.amount,
  }));
  effects.push({ kind: "append", lsn: ++draft.lsn, records: [{ type: "Snapshot", entries }] });
  effects.push({ kind: "discard", upTo: draft.lsn - 1, after: draft.lsn });
  draft.sinceSnapshot = 0;
};

const copy = (draft: Draft<State>, effects: Effects, id: string): void => {
  const { amount, lsn } = draft.added[id];
  effects.push({ kind: "send", to: draft.peer, message: { type: "Copy", id, amount }, after: lsn });
};

const total = (
  draft: Draft<State>,
  effects: Effects,
  session: string,
  seq: number,
  after: Lsn,
): void => {
  effects.push({
    kind: "reply",
    session,
    seq,
    result: { type: "Total", total: draft.total },
    after,
  });
};

const recoverState = (peer: NodeId, lsn: Lsn, records: readonly Adder["record"][]): State => {
  const first = lsn - records.length + 1;
  const added: Record<string, { amount: number; lsn: Lsn }> = {};
  for (const [i, record] of records.entries())
    if (record.type === "Added") added[record.id] = { amount: record.amount, lsn: first + i };
    else for (const { id, amount } of record.entries) added[id] ??= { amount, lsn: first + i };
  const total = Object.values(added).reduce((sum, { amount }) => sum + amount, 0);
  return { peer, lsn, added, pending: {}, tossing: [], total, sinceSnapshot: 0 };
};

export const adder: Core<Adder> = {
  name: "adder",
  version: 1,
  boot: ({ peer }, _, { lsn, records }) => ({
    state: recoverState(peer, lsn, records),
    effects: [],
  }),
  step: (state, input) =>
    edit(state, (draft, effects) =>
      match(input)
        .with({ kind: "request", command: { type: "Add" } }, ({ session, seq, command }) => {
          const id = `${session}/${seq}`;
          if (!(id in draft.added)) write(draft, effects, { id, amount: command.amount });
          draft.pending[id] = { session, seq };
          copy(draft, effects, id);
          effects.push({ kind: "setTimer", timer: "again", milliseconds: [50, 100] });
        })
        .with({ kind: "request", command: { type: "Sum" } }, ({ session, seq }) =>
          total(draft, effects, session, seq, draft.lsn),
        )
        .with({ kind: "request", command: { type: "Toss" } }, ({ session, seq, command }) => {
          draft.tossing.push({ session, seq });
          effects.push({ kind: "choose", label: "toss", of: command.of });
        })
        .with({ kind: "choice" }, ({ index }) => {
          const { session, seq } = draft.tossing.shift()!;
          effects.push({
            kind: "reply",
            session,
            seq,
            result: { type: "Tossed", index },
            after: 0,
          });
        })
        .with(
          { kind: "message", message: { type: "Copy" } },
          ({ from, message: { id, amount } }) => {
            if (from !== draft.peer)
              return void effects.push({ kind: "reject", from, why: "it is not the peer" });
            if (!(id in draft.added)) write(draft, effects, { id, amount });
            effects.push({
              kind: "send",
              to: from,
              message: { type: "Copied", id },
              after: draft.added[id].lsn,
            });
          },
        )
        .with({ kind: "message", message: { type: "Copied" } }, ({ from, message: { id } }) => {
          const request = draft.pending[id];
          if (!(id in draft.added))
            return void effects.push({
              kind: "reject",
              from,
              why: `it copied ${id}, which is not here`,
            });
          if (!request) return;
          total(draft, effects, request.session, request.seq, draft.added[id].lsn);
          delete draft.pending[id];
          if (Object.keys(draft.pending).length === 0)
            effects.push({ kind: "cancelTimer", timer: "again" });
        })
        .with({ kind: "timer" }, () => {
          for (const id of Object.keys(draft.pending)) copy(draft, effects, id);
          effects.push({ kind: "setTimer", timer: "again", milliseconds: [50, 100] });
        })
        .with({ kind: "durable" }, () => undefined)
        .exhaustive(),
    ),
};
