// A sample protocol for testing the runtime. A primary numbers the requests, and replies once the
// number is durable on itself and its backup.
import { produce } from "immer";
import { match } from "ts-pattern";
import type { Cluster } from "../../../impl/runtime/cluster.ts";
import type { Core, Effect, Input, Lsn, NodeId, Step } from "../../../impl/runtime/core.ts";
import { lastLsn } from "../../../impl/runtime/host.ts";

export interface Tally {
  readonly config: {
    readonly primary: NodeId;
    readonly backup: NodeId;
    readonly bug?: SeededBug;
  };
  readonly state: State;
  readonly message:
    | { readonly type: "copy"; readonly number: Lsn; readonly entry: Entry }
    | { readonly type: "copied"; readonly number: Lsn };
  readonly record: { readonly type: "entry" } & Entry;
  readonly command: { readonly type: "count" };
  readonly result: { readonly type: "number"; readonly number: Lsn };
  readonly timer: "again";
}

export type SeededBug = "backup answers before its disk" | "primary never asks again";

interface Entry {
  readonly session: string;
  readonly seq: number;
}

interface State {
  readonly self: NodeId;
  readonly config: Tally["config"];
  /** Entries are numbered from 1, like log records. */
  readonly entries: readonly Entry[];
  /** On the primary, the number of entries that the backup has acknowledged. */
  readonly copied: Lsn;
}

type Effects = readonly Effect<Tally>[];

export const tally: Core<Tally> = {
  name: "tally",
  version: 1,
  boot: (config, self, disk) => {
    const entries = disk.records.map(({ session, seq }) => ({ session, seq }));
    const state = { self, config, entries, copied: 0 };
    return { state, effects: self === config.primary && entries.length > 0 ? copyNext(state) : [] };
  },
  step: (state, input) =>
    match<Input<Tally>, Step<Tally>>(input)
      .with({ kind: "request" }, ({ session, seq }) => count(state, { session, seq }))
      .with({ kind: "message", message: { type: "copy" } }, ({ from, message }) =>
        store(state, from, message.number, message.entry),
      )
      .with({ kind: "message", message: { type: "copied" } }, ({ message }) =>
        handleAck(state, message.number),
      )
      .with({ kind: "timer" }, () => ({ state, effects: copyNext(state) }))
      .with({ kind: "durable" }, { kind: "choice" }, () => ({ state, effects: [] }))
      .exhaustive(),
};

const count = (state: State, entry: Entry): Step<Tally> => {
  if (state.self !== state.config.primary)
    return { state, effects: [{ kind: "reject", from: entry.session, why: "not the primary" }] };
  const known =
    state.entries.findIndex(({ session, seq }) => session === entry.session && seq === entry.seq) +
    1;
  if (known > 0) return { state, effects: known <= state.copied ? [answer(state, known)] : [] };
  const after = produce(state, (draft) => {
    draft.entries.push(entry);
  });
  const append = {
    kind: "append",
    lsn: after.entries.length,
    records: [{ type: "entry", ...entry }],
  } as const;
  return {
    state: after,
    effects: [append, ...(state.copied === state.entries.length ? copyNext(after) : [])],
  };
};

const copyNext = (state: State): Effects => {
  const number = state.copied + 1;
  const message = { type: "copy", number, entry: state.entries[number - 1] } as const;
  const send = { kind: "send", to: state.config.backup, message, after: number } as const;
  if (state.config.bug === "primary never asks again") return [send];
  return [send, { kind: "setTimer", timer: "again", milliseconds: [100, 200] }];
};

const store = (state: State, from: NodeId, number: Lsn, entry: Entry): Step<Tally> => {
  const length = state.entries.length;
  if (number > length + 1)
    return { state, effects: [{ kind: "reject", from, why: `${number} comes after ${length}` }] };
  const after = state.config.bug === "backup answers before its disk" ? 0 : number;
  const send = { kind: "send", to: from, message: { type: "copied", number }, after } as const;
  if (number <= length) return { state, effects: [send] };
  const stored = produce(state, (draft) => {
    draft.entries.push(entry);
  });
  return {
    state: stored,
    effects: [{ kind: "append", lsn: number, records: [{ type: "entry", ...entry }] }, send],
  };
};

const handleAck = (state: State, number: Lsn): Step<Tally> => {
  if (number !== state.copied + 1) return { state, effects: [] };
  const after = produce(state, (draft) => {
    draft.copied = number;
  });
  const next: Effects =
    number < state.entries.length ? copyNext(after) : [{ kind: "cancelTimer", timer: "again" }];
  return { state: after, effects: [answer(after, number), ...next] };
};

const answer = (state: State, number: Lsn): Effect<Tally> => {
  const { session, seq } = state.entries[number - 1];
  return { kind: "reply", session, seq, result: { type: "number", number }, after: number };
};

/** Reports an acknowledged number that one of the nodes no longer has. */
export const findLostNumber = ({ nodes, replies }: Cluster<Tally>): string | undefined => {
  const last = Math.min(...Object.values(nodes).map(({ disk }) => lastLsn(disk)));
  const lost = replies.find(({ result }) => result.number > last);
  return lost && `number ${lost.result.number} was told to ${lost.session}, and is lost`;
};

/** A primary p and a backup b. */
export const tallyNodes = (bug?: SeededBug): Readonly<Record<"p" | "b", Tally["config"]>> => {
  const config = { primary: "p", backup: "b", ...(bug && { bug }) };
  return { p: config, b: config };
};
