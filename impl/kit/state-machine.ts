// Deterministic state machines, which replicated logs such as Raft carry.
//
// Protocols copy and store a machine's state as plain data. Any other state, such as a Map, is kept
// behind a getter that converts it to plain data whenever the protocol reads it.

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

/** Converts a state that is not plain data to plain data and back. */
export interface Snapshot<S, Saved> {
  /** Converts the state to plain data. */
  readonly save: (state: S) => Saved;
  /** Rebuilds the state from the result of `save`. */
  readonly load: (saved: Saved) => S;
}

export interface SavedState<Saved> {
  saved: Saved;
}

const loadedStates = new WeakMap<object, unknown>();

/** Calls `use` with the loaded state of `holder`, which it may edit. */
export const withState = <S, Saved, T>(
  { save, load }: Snapshot<S, Saved>,
  holder: SavedState<Saved>,
  use: (state: S) => T,
): T => {
  if (loadedStates.has(holder)) return use(loadedStates.get(holder) as S);
  // The checker keeps earlier states, so under it each step must load and save.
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

/** A deterministic state machine. Declare one with `replicated`. */
export interface StateMachine<Q extends Variants, A extends Variants, S> {
  /** The name of the machine, which appears in error messages. */
  readonly name: string;
  /** The fields of each command. */
  readonly commands: Q;
  /** The fields of each result. */
  readonly results: A;
  /** The commands that change nothing, and so need no entry in the log. */
  readonly reads: readonly (keyof Q & string)[];
  /** Returns the initial state. It must be plain data, because snapshots of it go to disk. */
  readonly initial: () => S;
  /**
   * Runs each command, editing the state in place. It must not throw, and must be deterministic, so
   * it may not use the clock or randomness.
   */
  readonly apply: { readonly [T in keyof Q]: (state: S, command: Member<Q, T>) => Union<A> };
}

/** Any state machine, for protocols that treat them all alike. */
// biome-ignore lint/suspicious/noExplicitAny: no other type accepts every machine's commands.
export type AnyStateMachine = StateMachine<any, any, any>;

type MachineDeclaration<Q extends Variants, A extends Variants, S> = Omit<
  StateMachine<Q, A, S>,
  "reads"
> &
  Partial<Pick<StateMachine<Q, A, S>, "reads">>;

/**
 * Declares a state machine. `raft(replicated({ … }))` runs it on several nodes. If its state is
 * not plain data (a Map, for example), pass `snapshot` to convert it.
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
  const complete = { ...machine, reads } as AnyStateMachine;
  const result =
    snapshot === undefined
      ? complete
      : withSnapshots(complete, guardHandlers(machine.name, snapshot));
  requirePlainState(result);
  return result as never;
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

/** Fails early. Otherwise the problem would appear only after a snapshot had lost the state. */
const requirePlainState = ({ name, initial }: AnyStateMachine): void => {
  try {
    pack(requireSync(initial(), `${name}: initial`), 64);
  } catch (error) {
    if (!(error instanceof EncodeError)) throw error;
    const advice =
      "The state must be plain JSON. For other states, pass snapshot: { save, load } to convert them.";
    throw new TypeError(`${name}: state${error.where} ${error.message}. ${advice}`);
  }
};

/**
 * Runs a command. If a read throws, its result is `refused`. Any other command that throws may have
 * left the state half changed, so the error propagates and stops the node.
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

/** Returns a field type for any result of `applyCommand`. */
export const resultSchema = (results: Variants): z.ZodType<Tagged> =>
  z.union([unionOf(results), unionOf({ refused: { why: z.string() } })]);

/** The schema of a protocol that carries a state machine with these commands and results. */
export type MachineSchema<Q extends Variants, A extends Variants> = Omit<
  Schema,
  "commands" | "results"
> & {
  readonly commands: Q;
  readonly results: A;
};
