// What a replicated log carries: any deterministic state machine.

import { isDraft } from "immer";
import { z } from "zod";
import { EncodeError, pack } from "../runtime/msgpack.ts";
import { undraft } from "../runtime/plain-data.ts";
import {
  type Member,
  type Schema,
  type Tagged,
  type Union,
  unionOf,
  type Variants,
} from "./schema.ts";
import { guardHandlers, rejectAsyncFunctions, requireSync } from "./synchronous.ts";
import { deepCopy } from "./values.ts";

// Protocols copy and write a machine's state as plain data. A state that is none stands behind a getter, which saves it when they look.

export interface Snapshot<S, Saved> {
  /** Gives plain data. */
  readonly save: (state: S) => Saved;
  readonly load: (saved: Saved) => S;
}

export interface SavedState<Saved> {
  saved: Saved;
}

const loadedStates = new WeakMap<object, unknown>();

/** Lets `use` edit the state that this stands for. */
export const withState = <S, Saved, T>(
  { save, load }: Snapshot<S, Saved>,
  holder: SavedState<Saved>,
  use: (state: S) => T,
): T => {
  if (loadedStates.has(holder)) return use(loadedStates.get(holder) as S);
  // A search keeps earlier states, so each step loads and saves.
  if (isDraft(holder)) {
    const state = load(deepCopy(undraft(holder).saved));
    const result = use(state);
    holder.saved = save(state);
    return result;
  }
  const state = load(deepCopy(holder.saved));
  loadedStates.set(holder, state);
  Object.defineProperty(holder, "saved", { enumerable: true, get: () => save(state) });
  return use(state);
};

export interface StateMachine<Q extends Variants, A extends Variants, S> {
  readonly name: string;
  readonly commands: Q;
  readonly results: A;
  /** Commands that change nothing: they need no entry in the log. */
  readonly reads: readonly (keyof Q & string)[];
  /** Plain data: it is written to disk as a snapshot. */
  readonly initial: () => S;
  /** Edits the state in place. The same commands in the same order must do the same on every node: no clock, no randomness. It must not throw. */
  readonly apply: { readonly [T in keyof Q]: (state: S, command: Member<Q, T>) => Union<A> };
}

/** For protocols, which carry them all alike. */
// biome-ignore lint/suspicious/noExplicitAny: each machine takes its own commands only, so no other type fits all of them.
export type AnyStateMachine = StateMachine<any, any, any>;

type MachineDeclaration<Q extends Variants, A extends Variants, S> = Omit<
  StateMachine<Q, A, S>,
  "reads"
> &
  Partial<Pick<StateMachine<Q, A, S>, "reads">>;

/**
 * Declares a state machine: `raft(replicated({ … }))` runs it on several nodes. A state that is no plain data, such as a Map, needs
 * `snapshot`.
 */
export const replicated = <const Q extends Variants, const A extends Variants, S, Saved = never>({
  snapshot,
  reads = [],
  ...machine
}: MachineDeclaration<Q, A, S> & { readonly snapshot?: Snapshot<S, Saved> }): StateMachine<
  Q,
  A,
  [Saved] extends [never] ? S : SavedState<Saved>
> => {
  rejectAsyncFunctions(machine.name, { ...machine, snapshot });
  const whole = { ...machine, reads } as AnyStateMachine;
  const carried =
    snapshot === undefined ? whole : withSnapshots(whole, guardHandlers(machine.name, snapshot));
  requirePlainState(carried);
  return carried as never;
};

const withSnapshots = <S, Saved>(
  machine: AnyStateMachine,
  snapshot: Snapshot<S, Saved>,
): AnyStateMachine => {
  const apply = Object.entries(machine.apply).map(([type, apply]) => [
    type,
    (holder: SavedState<Saved>, command: never) =>
      withState(snapshot, holder, (state) => apply(state, command)),
  ]);
  return {
    ...machine,
    initial: () => ({
      saved: snapshot.save(requireSync(machine.initial(), `${machine.name}: initial`)),
    }),
    apply: Object.fromEntries(apply),
  };
};

/** Else it would show only after the first snapshot, when the state is lost. */
const requirePlainState = ({ name, initial }: AnyStateMachine): void => {
  try {
    pack(requireSync(initial(), `${name}: initial`), 64);
  } catch (error) {
    if (!(error instanceof EncodeError)) throw error;
    const allowed =
      "A state is plain JSON, or snapshot: { save, load } turns it into plain JSON and back.";
    throw new TypeError(`${name}: state${error.where} ${error.message}. ${allowed}`);
  }
};

/**
 * What a command does. A read that throws is refused. Any other command may have changed half of the state by then, so the node has
 * to stop.
 */
export const applyCommand = (machine: AnyStateMachine, state: unknown, command: Tagged): Tagged => {
  try {
    return requireSync(machine.apply[command.type](state, command), "apply") as Tagged;
  } catch (cause) {
    const why = `${machine.name}: the command ${JSON.stringify(command).slice(0, 200)} threw: ${cause instanceof Error ? cause.message : cause}`;
    if (machine.reads.includes(command.type))
      return { type: "refused", why: Buffer.from(why).toString() } as Tagged;
    throw new Error(
      `${why}. The command is in the log: make \`apply\` answer it with a result, and start all nodes again.`,
      {
        cause,
      },
    );
  }
};

/** A field that holds what `resultOf` gives. */
export const resultSchema = (results: Variants): z.ZodType<Tagged> =>
  z.union([unionOf(results), unionOf({ refused: { why: z.string() } })]);

/** The words of a protocol that carries a state machine with these commands and results. */
export type MachineSchema<Q extends Variants, A extends Variants> = Omit<
  Schema,
  "commands" | "results"
> & {
  readonly commands: Q;
  readonly results: A;
};
