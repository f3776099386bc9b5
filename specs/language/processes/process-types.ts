// The TypeScript types of processes. All of them are inferred from the literal that is passed to `program`.

import type { Part, Parts } from "../part.ts";
import type { Abstract, Obligation } from "../property.ts";
import type { ActionRole } from "../role.ts";
import type { Choice, Definition, EffectArgs, Param, Step } from "../spec.ts";
import type { DerivedValue } from "../types/derived.ts";
import type { Domain, OptionalRecord } from "../types/domain.ts";
import type { MessageParameter } from "../types/network.ts";
import type { SetView } from "../types/set-types.ts";
import type { ListOf, MapOf, RecordOf, SetOf, WriteSet } from "../types/state.ts";
import type { Fields, GuardState, Initial, Nothing, Read, Type, ValueType, Write } from "../types/type.ts";

/** The types that the steps of one process are checked against. */
export interface StepScope {
  /** The shared variables. */
  readonly state: unknown;
  /** The parts of the program. */
  readonly parts: Parts;
  /** The type of `me.id`, or `never` for a single process. */
  readonly id: unknown;
  /** The types of the locals. */
  readonly locals: unknown;
  /** The names of the steps, and `"done"` if the process ends. */
  readonly position: string;
}

type ValueOf<T> = T extends ValueType<infer V> ? V : never;
type ReadableLocal<T> = T extends SetOf<infer V> ? SetView<V> : ValueOf<T>;
type ChoosableLocal<T> = T extends SetOf<infer V> ? readonly V[] : ValueOf<T>;
type EditableRecord<V> = NonNullable<OptionalRecord<V>["write"]>;
type EditableLocal<T> = T extends { readonly fields: object }
  ? EditableRecord<ValueOf<T>>
  : "write" extends keyof T
    ? Exclude<T["write"], undefined>
    : ValueOf<T>;
type WritableLocal<T> = T extends SetOf<infer V> ? WriteSet<V> : T extends ListOf<infer V> ? V[] : EditableLocal<T>;
type Operations<X extends StepScope, Kind extends "reads" | "writes"> = {
  readonly [K in keyof X["parts"]]: ReturnType<X["parts"][K]["open"]>[Kind];
};
type Identity<X extends StepScope, Name extends string> = [X["id"]] extends [never]
  ? unknown
  : { readonly [K in Name]: X["id"] };

type GuardContext<X extends StepScope, C> = Readonly<C> &
  Identity<X, "id"> &
  Operations<X, "reads"> & { readonly [K in keyof X["locals"]]: ReadableLocal<X["locals"][K]> };
type EffectContext<X extends StepScope, C> = EffectArgs<C> &
  Identity<X, "id"> &
  Operations<X, "reads"> &
  Operations<X, "writes"> & { -readonly [K in keyof X["locals"]]: WritableLocal<X["locals"][K]> };

interface Jump<X extends StepScope> {
  /** Sets the step that follows this one. The rest of the effect still runs, so write `return me.goto("retry")`. */
  goto(step: X["position"]): Nothing;
}

type StepGuard<X extends StepScope, C> = (state: GuardState<X["state"]>, me: GuardContext<X, C>) => boolean;
type StepEffect<X extends StepScope, C> = (state: Write<X["state"]>, me: EffectContext<X, C> & Jump<X>) => Nothing;

/** The guard and the effect of a step that chooses `C`. A mutant can replace them. */
export interface StepBody<X extends StepScope, C> {
  /** The process waits at this step until the guard holds. It can be an object of named conditions. */
  readonly guard?: StepGuard<X, C> | Readonly<Record<string, StepGuard<X, C>>>;
  /** Runs atomically. The step below follows, unless the effect calls `me.goto`. */
  readonly effect?: StepEffect<X, C>;
}

type StepFairness = "weak" | "strong" | false;
type ChoicesOf<V> = ValueType<V> | readonly V[] | MessageParameter<V> | { readonly of: ValueType<V>; readonly from?: unknown };

interface StepDefinition<X extends StepScope, C> extends StepBody<X, NoInfer<C>> {
  /** `false` leaves the step out, so that the process continues with the one below. */
  readonly when?: boolean;
  /** The step is tried with every combination of these values, as `me.name`. A local of the same name keeps the value. */
  readonly choose?: { readonly [N in keyof C]: Param<X["state"], C, N> } & {
    readonly [N in keyof X["locals"]]?: ChoicesOf<ChoosableLocal<X["locals"][N]>>;
  };
  /** Tells `assumeProgress` which kind of step this is. The protocol's own steps have no role. */
  readonly role?: ActionRole;
  /** Marks transient failures as faults, which no fairness forces to happen: `({ replyLost }) => replyLost`. */
  readonly faultWhen?: (choices: Readonly<NoInfer<C>> & Identity<X, "self">) => boolean;
  /** Replaces the fairness of the process for this step. */
  readonly fair?: StepFairness;
}

/** The first half infers the names, so that `goto` can refer to a later step. The second infers what each step chooses. */
type Steps<X extends StepScope, Names extends string, C> = { readonly [K in Names]: unknown } & {
  readonly [K in keyof C]: StepEffect<X, unknown> | StepDefinition<X, C[K]>;
};

/** A declared process. Its members are never set; they only carry TypeScript types. */
export interface Process<X extends StepScope = any, C = any> {
  /** The types that its steps see. */
  readonly scope?: X;
  /** The values that each step chooses. */
  readonly choices?: C;
}

type ScopeOf<S, P extends Parts, Id, L, Loop extends string, Once extends string> = {
  state: S;
  parts: P;
  id: Id;
  locals: L;
  position: Loop | Once | ([Once] extends [never] ? never : "done");
};

/** The function that declares a process. A process has either `loop` or `once`. */
export type DeclareProcess<S, P extends Parts> = <
  C,
  Id extends PropertyKey = never,
  // biome-ignore lint/complexity/noBannedTypes: in this public type, `{}` means that there are no locals.
  L extends Fields = {},
  Loop extends string = never,
  Once extends string = never,
  Initialized extends string = never,
>(process: {
  /** Runs one process for each id, which it reads as `me.id`. Without it there is a single process. */
  readonly each?: Domain<Id>;
  /** Private variables, used as `me.name`. Those without an `init` are cleared after the last step. */
  readonly locals?: L;
  /** The initial values of some locals: `{ tries: 0 }`. Only a crash and `resetAt` reset these. */
  readonly init?: { readonly [K in Initialized]: NoInfer<K extends keyof L ? Initial<L>[K] : never> };
  /** Resets a local on arrival at these steps, so that an old value does not multiply the states: `{ tries: ["save"] }`. */
  readonly resetAt?: NoInfer<{ readonly [K in keyof L]?: readonly ScopeOf<S, P, Id, L, Loop, Once>["position"][] }>;
  /** Atomic steps in order. The first follows the last. */
  readonly loop?: Steps<NoInfer<ScopeOf<S, P, Id, L, Loop, Once>>, Loop, C>;
  /** Atomic steps in order. After the last, the process is at `"done"`. */
  readonly once?: Steps<NoInfer<ScopeOf<S, P, Id, L, Loop, Once>>, Once, C>;
  /** Lets the process crash between steps, lose its locals and start again. A function adds an effect. */
  readonly crashes?:
    | boolean
    | NoInfer<(state: Write<S>, me: EffectContext<ScopeOf<S, P, Id, L, Loop, Once>, unknown>) => Nothing>;
  /** The fairness of each step, separately for each id. */
  readonly fair?: StepFairness;
}) => Process<ScopeOf<S, P, Id, L, Loop, Once> & { initialized: Initialized }, C>;

type PlainRecord<F> = RecordOf<F, GuardState<F>>;
type StoredLocal<T> = T extends { kind: "set" | "list" } ? T : Domain<ValueOf<T> | null>;
type InitializedLocal<X> = X extends { initialized: infer K } ? K : never;
type Frame<X extends StepScope> = PlainRecord<
  { at: Domain<X["position"]> } & {
    [K in keyof X["locals"]]: K extends InitializedLocal<X> ? X["locals"][K] : StoredLocal<X["locals"][K]>;
  }
>;
type FrameMap<Id, T> = T extends Type<infer R, infer W, infer I, infer V, any> ? MapOf<Id, R, W, I, V, T> : never;
type ProcessVariable<R> =
  R extends Process<infer X> ? ([X["id"]] extends [never] ? Frame<X> : FrameMap<X["id"], Frame<X>>) : never;

/** The variables of a program: the shared ones, one for each part, and one for each process. */
export type ProgramState<S, P extends Parts, R> = {
  // Until the processes are inferred, `R` is `never`, whose keys would absorb the other names.
  [K in keyof S | keyof P | ([R] extends [never] ? never : keyof R)]: K extends keyof S
    ? S[K]
    : K extends keyof P
      ? PlainRecord<P[K]["fields"]>
      : ProcessVariable<R[K & keyof R]>;
};

type StepName<X extends StepScope> = Exclude<X["position"], "done">;
type Chosen<C, K> = K extends keyof C ? C[K] : unknown;
type StepNames<R> = R extends Process<infer X> ? StepName<X> : never;
/** The name of the action for the step `K` of the process `N`. It follows `nameActions` in process.ts. */
type ActionName<R, N extends keyof R & string, K extends string> =
  K extends StepNames<R[Exclude<keyof R, N>]> ? `${N}${Capitalize<K>}` : K;
type StepEntry<R> = {
  [N in keyof R & string]: R[N] extends Process<infer X, infer C>
    ? {
        [K in StepName<X>]: {
          name: ActionName<R, N, K>;
          args: Identity<X, "self"> & Chosen<C, K>;
          body: StepBody<X, Chosen<C, K>>;
        };
      }[StepName<X>]
    : never;
}[keyof R & string];
type CrashEntry<R> = {
  [K in keyof R & string]: R[K] extends Process<infer X> ? { name: `${K}Crashes`; args: Identity<X, "self"> } : never;
}[keyof R & string];
type PartEntry<P> = {
  [K in keyof P & string]: P[K] extends Part<any, unknown, unknown, infer A>
    ? { [N in keyof A & string]: { name: `${K}${N}`; args: A[N] } }[keyof A & string]
    : never;
}[keyof P & string];

/** The actions that parts and processes add to a program, each with the types of its parameters. */
export type ProgramActions<P, R> = { [E in StepEntry<R> | CrashEntry<R> | PartEntry<P> as E["name"]]: E["args"] };

/** The guard and effect of each step, by name. */
export type StepBodies<R> = { readonly [E in StepEntry<R> as E["name"]]: E["body"] };

/** The members of a program that come before its properties. */
export interface ProgramDefinition<S extends Fields, P extends Parts, R, Q> {
  /** The shared variables and their types. A program that keeps everything in parts needs none. */
  readonly state?: S;
  /** The initial value of every shared variable, or `{ params, state }` for several initial states. */
  readonly init?: Initial<NoInfer<S>> | Choice<NoInfer<S>, Q>;
  /** Ready-made parts by name: `{ db: database({ ... }) }`. Steps use them as `me.db`, and properties read `s.db`. */
  readonly parts?: P;
  /** The processes by name: `(process) => ({ worker: process({ ... }) })`. Write them above the properties. */
  readonly processes: (process: DeclareProcess<S, P>) => R;
}

/** A mapped type makes the compiler infer the processes first, which `Record` does not. */
type Named<K extends string, F> = { readonly [N in K]: F };
type PlainDefinition<S extends Fields, A> = Definition<S, A, never, never, never, never, never, never>;

/** The actions of a program. */
export interface OrdinaryActions<S extends Fields, P extends Parts, R, A> {
  /** Infers the processes that stand above the actions. */
  readonly processes: (process: DeclareProcess<S, P>) => R;
  /** Ordinary actions, beside the steps of the processes. If they use the variable of a process, write them below `processes`. */
  readonly actions?: PlainDefinition<NoInfer<ProgramState<S, P, R>>, A>["actions"];
}

/**
 * The compiler infers the processes only when it meets a property that is a plain function. A helper such as `eventually` that
 * comes before any is typed without them, so there it may read any name. The checker still rejects a name that does not exist.
 */
export type PendingProcesses<R> = string extends keyof R ? { readonly [name: string]: any } : unknown;

/** The members that a program shares with a spec. They also see the variables and actions of its parts and processes. */
export interface ProgramProperties<
  S extends Fields,
  A,
  Generated,
  I extends string,
  T extends string,
  W extends string,
  F extends string,
  L extends string,
  Pending = unknown,
> extends Pick<
    PlainDefinition<S, NoInfer<A & Generated>>,
    | "name"
    | "assumeProgress"
    | "fairness"
    | "fairTogether"
    | "symmetric"
    | "boundConditions"
    | "repeatable"
    | "followUps"
    | "reasons"
    | "finished"
    | "terminal"
    | "hidden"
  > {
  /** Actions and steps that stop at some point, as in `spec`. Any name fits until the compiler has inferred the processes. */
  readonly finitelyOften?: readonly (keyof NoInfer<A & Generated> | `early ${string}` | (keyof Pending & string))[];
  /** Predicates that must hold in every reachable state. */
  readonly invariants?: Named<I, (state: Read<S> & Pending) => boolean>;
  /** Predicates that must hold for every step. */
  readonly steps?: Named<T, (before: Read<S>, after: Read<S>, action: Step<NoInfer<A & Generated>>) => boolean>;
  /** Predicates that must hold in some reachable state. */
  readonly witnesses?: Named<W, (state: Read<S> & Pending) => boolean>;
  /** Abstract specs that this one implements. */
  readonly refines?: Named<F, (state: Read<S> & Pending) => Abstract>;
  /** Properties of every fair run. */
  readonly liveness?: Named<L, (state: Read<S> & Pending) => Obligation>;
  /** Values that traces show beside the variables. */
  readonly derived?: Named<string, (state: Read<S> & Pending) => DerivedValue>;
}
