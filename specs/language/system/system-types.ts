// The TypeScript types of a system. All of them are inferred from the literals that `system`, `node` and `spec` are given.
import type { MutableSteps } from "../mutant.ts";
import type { Obligation } from "../property.ts";
import type { Definition, Spec, Step } from "../spec.ts";
import type { Domain, Id, MemberOf } from "../types/domain.ts";
import type { InFlightMessages, Network } from "../types/network.ts";
import type { SetDraft, SetQueries } from "../types/set-types.ts";
import type { MapOf, RecordOf, SetOf } from "../types/state.ts";
import type { Storable } from "../types/storable.ts";
import type { Fields, GuardState, Hidden, Ignorable, Initial, Read, Type, ValueType, Verbatim } from "../types/type.ts";
import type { ClockAssumptions } from "./clock.ts";
import type { Opaque } from "./opaque.ts";
import type { PreferShort, ShortClaims, ShortNode, WithAllHandlers } from "./short-errors.ts";

/** One node by its name, or several of a kind by their ids. */
export type Who = string | Domain<any>;
export type MessageTypes = Record<string, Record<string, ValueType<any> | string>>;

type Flat<T> = { [K in keyof T]: T[K] } & {};
type ValueOf<T> = T extends string ? T : T extends ValueType<infer V> ? V : never;
type Values<F> = { readonly [K in keyof F]: ValueOf<F[K]> } & {};
type NameOf<W> = W extends string ? W : ValueOf<W> extends MemberOf<infer Name> ? Name : never;
type Lookup<T, K> = K extends keyof T ? T[K] : unknown;

/** A message that does not say who sends it to whom is one between the nodes of the only kind. */
type End<Shape, Side extends "from" | "to", W> = Shape extends { readonly [K in Side]: infer E } ? E : W;
type TypesAt<M, Side extends "from" | "to", W> = {
  [T in keyof M]: NameOf<End<M[T], Side, W>> extends NameOf<W> ? T : never;
}[keyof M];
type Body<M, T extends keyof M> = T extends unknown ? Flat<{ readonly type: T } & Values<Omit<M[T], "from" | "to">>> : never;
type Message<M, T extends keyof M, W> = T extends unknown
  ? Flat<Body<M, T> & { readonly from: ValueOf<End<M[T], "from", W>>; readonly to: ValueOf<End<M[T], "to", W>> }>
  : never;
type Storables<V> = { readonly [K in keyof V]: Storable<V[K]> } & {};
type Received<M, T extends keyof M, W> = Storables<Message<M, T, W>>;

/** Without `as const`, the compiler forgets which node a message in a constant goes to. The text appears in its error. */
export type RequireNamedNodes<M> = string extends { [T in keyof M]: M[T][keyof M[T] & ("from" | "to")] }[keyof M]
  ? 'write "as const" after the constant that has these messages'
  : unknown;

/** For each timer, the arguments that `resetTimer` takes after its name. */
type TimerKeys = Record<string, unknown[]>;

/** The members of `me` that are not fields. */
export interface Operations<M, W, Keys extends TimerKeys> {
  /** This node. */
  readonly id: ValueOf<W>;
  /** This node's clock, in milliseconds. It is an `instant`, and needs `clock` in `.spec({ … })`. */
  readonly now: number;
  /** Sends a message. It leaves once the durable fields are on disk. */
  send<T extends TypesAt<M, "from", W>>(
    to: NoInfer<ValueOf<End<M[T], "to", W>>>,
    message: { readonly type: T } & NoInfer<Body<M, T>>,
  ): void;
  /** Sends a message to every other node that receives this type. */
  broadcast<T extends TypesAt<M, "from", W>>(message: { readonly type: T } & NoInfer<Body<M, T>>): void;
  /** Starts the wait of a timer with `after` again, as a heartbeat does for an election. One with `forEach` needs the key. */
  resetTimer<Name extends keyof Keys & string>(name: Name, ...key: Keys[Name]): void;
}

/** A set among a node's fields. A `Set` lacks some of its methods, so the compiler rejects one, and then prints the advice. */
export interface SetField<V, _Advice> extends SetDraft<V> {}
type AssignAdvice<Path> = `to replace it, write me.${Path & string}.assign([…]) or me.${Path & string}.clear()`;

/** The fields as a handler edits them. */
type WritableFields<F> = {
  -readonly [K in keyof F]: F[K] extends SetOf<infer V>
    ? SetField<V, AssignAdvice<K>>
    : F[K] extends { readonly keys: Domain<infer Key extends PropertyKey>; readonly values: SetOf<infer V> }
      ? { [_ in Key]: SetField<V, AssignAdvice<`${K & string}[key]`>> }
      : F[K] extends Type<any, infer Value, any, any, any>
        ? Value
        : never;
};

/**
 * The type of `me`, for the parameter of a helper. `Me<typeof fields>` has those fields. A helper that sends also needs the
 * messages and the node: `Me<typeof durable & typeof volatile, typeof messages, typeof Server>`.
 */
export type Me<F, M = Record<never, never>, W = Who> = WritableFields<F> & Operations<M, W, any>;
type Self<F, M, W, TN extends string, E> = WritableFields<F> & Operations<M, W, { [K in TN]: RowKey<F, Lookup<E, K>> }>;
type ReadOnlySelf<W, F> = Read<F> & { readonly id: ValueOf<W> };

/** The type of `me.now` where it cannot be read. It is no number, so the compiler rejects a comparison, and prints the advice. */
export interface NoClockHere<_Advice> {
  readonly "no number": never;
}
type WithoutClock = {
  readonly now: NoClockHere<"test me.now in the effect of a timer with every, or in the guard of a request">;
};

/** A function that gets `me`. That is a type parameter only so that errors call it `Me`, and do not print all its fields. */
type Handler<Node, Inputs extends unknown[], Result> = NoInfer<<Me extends Node>(me: Me, ...inputs: Inputs) => Result>;

/**
 * The empty list of arguments of `start`. It mentions the fields so that the compiler settles them when it reads that function.
 * Otherwise it first needs them for the `me` of a later handler, goes back to the `me` of `start`, and finds a circle.
 */
type NoInputs<F> = [F] extends [never] ? never : [];

/** The return type of a handler. It accepts `(me) => me.voters.delete(n)`, but no promise or other object. */
// biome-ignore lint/suspicious/noConfusingVoidType: a plain `void` would accept an async function.
type NoPromise = void | undefined | boolean | number | string | symbol | null | Ignorable;
type DelayMs = number | readonly [min: number, max: number];

export interface Choosing<C, Effect> {
  /** The checker tries every combination of these values. A running node draws one at random. */
  readonly choose?: C;
  /** Runs atomically. The last argument has what was chosen. */
  readonly effect: Effect;
}

/** The key that a timer's functions get, as a list of arguments. It is empty for a timer without `forEach`. */
type RowKey<F, Field> = Field extends keyof F ? KeyOf<F[Field]> : [];
type KeyOf<T> = T extends { readonly keys: Domain<infer K> } ? [key: K] : T extends SetOf<infer V> ? [member: V] : [];
type TableNames<F> = keyof { [K in keyof F as F[K] extends { readonly kind: "map" | "set" } ? K : never]: unknown };
type ForEach<Name, Tables> = { readonly forEach?: Name extends Tables ? Name : Tables };

/** A member of `timers`. */
export interface Timer<Node, Seen, C, Key extends unknown[]>
  extends Choosing<C, Handler<Node, [...Key, chosen: Values<NoInfer<C>>], NoPromise>> {
  /** `false` leaves the timer out: `when: constants.retries`. */
  readonly when?: boolean;
  /** The name of a map or a set among the node's fields. Each of its keys or members then has a timer of its own. */
  readonly forEach?: unknown;
  /** The period of a retry, a heartbeat or a job. The check lets it fire at any time, and as often as it likes. */
  readonly every?: DelayMs;
  /** How long the node waits before it gives up. The check lets it fire too soon, but for a goal not forever. */
  readonly after?: DelayMs;
  /** The timer runs while this is true, also after a restart. */
  readonly guard?: Handler<Seen & WithoutClock, Key, boolean>;
}

type Reply<R> = unknown extends R ? NoPromise : Verbatim<Values<R>>;

/** A member of `requests`. */
export interface Request<Node, Seen, A, R> {
  /** `false` leaves the request out: `when: constants.canCancel`. */
  readonly when?: boolean;
  /** The types of the client's arguments. The checker tries every combination. */
  readonly args?: A;
  /** The types of the fields that `effect` returns. */
  readonly reply?: unknown;
  /** If this is false, the client is refused. */
  readonly guard?: Handler<Seen & { readonly now: number }, [args: Values<NoInfer<A>>], boolean>;
  /** Runs atomically, and returns the reply. */
  readonly effect: Handler<Node, [args: Storables<Values<NoInfer<A>>>], Reply<R>>;
  /** Holds the reply back until this is true. `call` has the arguments and the reply. */
  readonly until?: Handler<Seen & WithoutClock, [call: Flat<Values<NoInfer<A>> & Values<NoInfer<R>>>], boolean>;
  /** The check requires that `until` comes true in the end, unless you set this. */
  readonly mayNeverReply?: boolean;
}

/** The first half types each handler, and the second infers what it chooses. short-errors.ts rejects a missing or unknown one. */
type Handlers<M, W, Node, C> = NoInfer<{
  readonly [T in TypesAt<M, "to", W>]?:
    | Handler<Node, [m: Received<M, T, W>], NoPromise>
    | Choosing<unknown, Handler<Node, [m: Received<M, T, W>, chosen: Values<Lookup<C, T>>], NoPromise>>;
}> & {
  readonly [T in keyof C]: Chooses<C[T]>;
};
/** A function has a `length`, and so fits too. */
type Chooses<C> = { readonly choose?: C; readonly length?: unknown; readonly effect?: unknown };

/** The state and the handlers of one kind of node. */
export interface NodeDefinition<M, W, D, V, C, TN extends string, T, E, RN extends string, A, R> {
  /** The fields that are on disk before any message or reply of the same step leaves. */
  readonly durable?: D;
  /** The fields that a restart forgets. */
  readonly volatile?: V;
  /** A field starts with the first value of its type, such as 0, `null`, `false` or empty, unless it is listed here. */
  readonly init?: NoInfer<Partial<Initial<D & V>>>;
  /** Runs at the first start, and after each restart. */
  readonly start?: Handler<NoInfer<Self<D & V, M, W, TN, E>>, NoInputs<D>, NoPromise> | undefined;
  /** A handler for each type of message that this node receives. */
  readonly on?: Handlers<M, W, NoInfer<Self<D & V, M, W, TN, E>>, C>;
  /** What the node does by itself. */
  readonly timers?:
    | ({ readonly [K in TN]?: unknown } & { readonly [K in keyof E]: ForEach<E[K], NoInfer<TableNames<D & V>>> } & {
        readonly [K in keyof T]: Timer<
          NoInfer<Self<D & V, M, W, TN, E>>,
          NoInfer<ReadOnlySelf<W, D & V>>,
          T[K],
          RowKey<D & V, Lookup<E, K>>
        >;
      })
    | undefined;
  /** What clients can ask of the node. A request may come at any time, or never. */
  readonly requests?:
    | ({ readonly [K in RN]?: unknown } & { readonly [K in keyof R]: { readonly reply?: R[K] } } & {
        readonly [K in keyof A]: Request<
          NoInfer<Self<D & V, M, W, TN, E>>,
          NoInfer<ReadOnlySelf<W, D & V>>,
          A[K],
          Lookup<R, K>
        >;
      })
    | undefined;
  /** For each old `version`, a function from its durable fields as JSON to those of the next version. */
  readonly migrate?: { readonly [version: number]: (old: any) => object };
}

/** What the later calls need to know of one kind of node. */
export interface KindTypes {
  readonly who: unknown;
  readonly fields: unknown;
  /** For each action: its parameters, and the types of its guard and effect. */
  readonly actions: Record<string, { params: unknown; body: unknown }>;
  readonly requests: Record<string, { args: unknown; reply: unknown }>;
}
type Kinds = Record<string, KindTypes>;
type SelfParam<W> = W extends string ? unknown : { self: ValueOf<W> };
type KeyParam<Key> = Key extends [infer K] ? { key: K } : unknown;
type Callbacks<H extends { guard?: unknown; effect: unknown }> = Partial<Pick<H, "guard" | "effect">>;

/** The `KindTypes` of one call of `node`. It is exported so that declaration files need not spell it out. */
export type InferredKind<M, W, F, C, TN extends string, T, E, RN extends string, A, R> = {
  who: W;
  fields: F;
  actions: {
    [K in TypesAt<M, "to", W> & string as `on${K}`]: {
      params: { m: Message<M, K, W> } & Values<Lookup<C, K>>;
      body: {
        readonly effect: Handler<Self<F, M, W, TN, E>, [m: Received<M, K, W>, chosen: Values<Lookup<C, K>>], NoPromise>;
      };
    };
  } & {
    [K in TN]: {
      params: SelfParam<W> & KeyParam<RowKey<F, Lookup<E, K>>> & Values<Lookup<T, K>>;
      body: Callbacks<Timer<Self<F, M, W, TN, E>, ReadOnlySelf<W, F>, Lookup<T, K>, RowKey<F, Lookup<E, K>>>>;
    };
  } & {
    [K in RN]: {
      params: SelfParam<W> & Values<Lookup<A, K>>;
      body: Callbacks<Request<Self<F, M, W, TN, E>, ReadOnlySelf<W, F>, Lookup<A, K>, Lookup<R, K>>>;
    };
  };
  requests: { [K in RN]: { args: Values<Lookup<A, K>>; reply: Values<Lookup<R, K>> } };
};

/** If two kinds of node have a timer or a request of one name, its actions are `clientResend` and `serverResend`. */
type ActionName<N extends Kinds, K extends keyof N, Label> = Label extends {
  [Other in Exclude<keyof N, K>]: keyof N[Other]["actions"];
}[Exclude<keyof N, K>]
  ? `${K & string}${Capitalize<Label & string>}`
  : Label & string;

type Merged<U> = (U extends unknown ? (one: U) => void : never) extends (all: infer I) => void ? I : never;
type ActionsOf<N extends Kinds> = Merged<
  { [K in keyof N]: { [Label in keyof N[K]["actions"] as ActionName<N, K, Label>]: N[K]["actions"][Label] } }[keyof N]
>;
type ParamsOf<N extends Kinds> = { [K in keyof ActionsOf<N>]: Lookup<ActionsOf<N>[K], "params"> } & {
  [K in keyof N & string as `${K}Restarts`]: SelfParam<N[K]["who"]>;
} & { [K in keyof N & string as N[K]["who"] extends string ? never : `${K}Stops`]: unknown } & {
  lose: unknown;
  duplicate: unknown;
};
type BodiesOf<N extends Kinds> = { [K in keyof ActionsOf<N>]: Lookup<ActionsOf<N>[K], "body"> };
type AnyWho<N extends Kinds> = N[keyof N]["who"];

/** For each request, by the name of its action: an entry of its history. */
type RepliesOf<N extends Kinds> = Merged<
  {
    [K in keyof N]: {
      [Label in keyof N[K]["requests"] as ActionName<N, K, Label>]: Flat<
        { readonly node: ValueOf<N[K]["who"]> } & N[K]["requests"][Label]["args"] & N[K]["requests"][Label]["reply"]
      >;
    };
  }[keyof N]
>;
type RequestNames<N extends Kinds> = keyof RepliesOf<N> & string;

type Frame<F> = RecordOf<F, GuardState<F>>;
type FrameMap<K, T> = T extends Type<infer R, infer W, infer I, infer V, any> ? MapOf<K, R, W, I, V, T> : never;

/** Everything that was sent under one name. An entry that was sent twice counts twice. */
export interface History<V> extends Omit<SetQueries<V>, "has"> {}
type HistoryType<V> = Type<History<V>, History<V>, Iterable<V>>;

/** The variables that properties read: one for each kind of node, the network, and the history. */
type StateOf<M, N extends Kinds, H extends PropertyKey> = Flat<
  {
    [K in keyof N]: N[K]["who"] extends string
      ? Frame<N[K]["fields"]>
      : FrameMap<ValueOf<N[K]["who"]>, Frame<Flat<N[K]["fields"] & { up: Domain<boolean> }>>>;
  } & {
    now: Domain<number>;
    network: Network<Message<M, keyof M, AnyWho<N>>, InFlightMessages<Message<M, keyof M, AnyWho<N>>>>;
    history: RecordOf<
      { [K in H]: HistoryType<K extends keyof M ? Message<M, K, AnyWho<N>> : Lookup<RepliesOf<N>, K>> },
      Hidden
    >;
  }
>;
type AsFields<S> = S extends Fields ? S : never;
/** The compiler has a second `never`, for what it has not inferred yet. Both must give the same type: see `Property`. */
type StateWith<M, N extends Kinds, H extends PropertyKey> = [H] extends [never]
  ? AsFields<StateOf<M, N, never>>
  : AsFields<StateOf<M, N, H>>;

/** What can go wrong. Each fault can happen any number of times, unless it is `false`. For a goal, faults end at some point. */
export interface Faults<KindName> {
  readonly lose?: boolean;
  readonly duplicate?: boolean;
  /** `false` keeps the messages from one node to another in order. */
  readonly reorder?: boolean;
  /** A node crashes, forgets its volatile fields, and starts again. */
  readonly restart?: boolean;
  /** How many nodes of a kind may stop for good (default: none). Properties then read `s.server[n].up`. */
  readonly stayDown?: { readonly [K in KindName & string]?: number };
}

/**
 * A function of the state. That is a type parameter only so that errors call it `State`, and do not print all its fields.
 * With `Pick`, they also call a node `State["server"]`.
 *
 * `eventually((s) => …)` takes its `State` from here, so `S` must not change afterwards. But the compiler reads a spread before it
 * has seen `history`. `Section` is still `never` then, and such a property gets the plain type.
 */
type Property<S, Result, Section> = [Section] extends [never] ? (s: S) => Result : NamedProperty<S, Result>;
type NamedProperty<S, Result> = <State extends S>(s: Pick<State, keyof S>) => Result;
type StepProperty<S, A> = <State extends S>(
  before: Pick<State, keyof S>,
  after: Pick<State, keyof S>,
  step: Step<A>,
) => boolean;

/** What only the checker sees: the faults, and the properties. */
export interface Claims<
  S extends Fields,
  A,
  KindName,
  H,
  I extends string,
  T extends string,
  W extends string,
  F extends string,
  L extends string,
  Section,
> extends Pick<Definition<S, A, never, I, T, W, F, L>, "refines" | "fairness" | "finitelyOften" | "derived" | "hidden"> {
  /** Predicates that must hold in every reachable state: `oneLeader: (s) => ...`. */
  readonly invariants?: Readonly<Record<I, Property<Read<S>, boolean, Section>>>;
  /** Predicates that must hold for every step: `(before, after) => after.server.term >= before.server.term`. */
  readonly steps?: Readonly<Record<T, StepProperty<Read<S>, A>>>;
  /** Predicates that must hold in some reachable state. They show that the interesting case happens at all. */
  readonly witnesses?: Readonly<Record<W, Property<Read<S>, boolean, Section>>>;
  /** Goals, which must be met once the faults end: `eventually(p)`, `leadsTo(p, q)`, `forEach(Key, (key) => leadsTo(p, q))`. */
  readonly liveness?: Readonly<Record<L, Property<Read<S>, Obligation, Section>>>;
  /** By default messages are lost, duplicated and reordered, and nodes restart. */
  readonly faults?: Faults<KindName>;
  /** How far the nodes' clocks may differ, which `me.now` needs, and how late a timer may be. */
  readonly clock?: ClockAssumptions;
  /** The requests and messages to remember. `s.history.NAME` has all such replies or messages that have been sent. */
  readonly history?: readonly H[];
}

/** A system that is being declared. */
export interface System<M, N extends Kinds> {
  /** Adds one node, as in `node("server", { … })`, or one for each id, as in `node(Client, { … })`. */
  node<
    const W extends Who,
    C,
    T,
    const E,
    A,
    R,
    D extends Fields = Record<never, never>,
    V extends Fields = Record<never, never>,
    TN extends string = never,
    RN extends string = never,
    Handled extends string = never,
    Written = object,
  >(
    who: WithAllHandlers<W, NoInfer<TypesAt<M, "to", W>>, NoInfer<Handled>>,
    definition: PreferShort<
      Written,
      ShortNode<Written, TypesAt<M, "to", W> & string>,
      NodeDefinition<M, NoInfer<W>, D, V, C, TN, T, E, RN, A, R> & { readonly on?: { readonly [K in Handled]?: unknown } }
    >,
  ): System<M, N & { [K in NameOf<W>]: InferredKind<M, W, D & V, C, TN, T, E, RN, A, R> }>;

  /** Adds the properties, and returns an ordinary spec. `createNode`, `start` and `connect` take it too. */
  spec<
    const H extends RequestNames<N> | keyof M = never,
    const I extends string = never,
    const T extends string = never,
    const W extends string = never,
    const F extends string = never,
    const L extends string = never,
    Section extends string = never,
    Written = object,
  >(
    claims?: PreferShort<
      Written,
      ShortClaims<Written>,
      Claims<StateWith<M, N, NoInfer<H>>, ParamsOf<N>, keyof N, H, I, T, W, F, L, NoInfer<Section>> & {
        readonly [K in Section]?: unknown;
      }
    >,
  ): Spec<AsFields<StateOf<M, N, H>>, ParamsOf<N>, I | T | W | F | L | `${RequestNames<N>}Replies`> &
    MutableSteps<BodiesOf<N>> &
    Runnable<N>;
}

/** A spec that `system` has made. */
export interface Runnable<N> {
  /** Never set; it only carries TypeScript types. */
  readonly kinds?: N | undefined;
}

/** A value as clients see it: ids are strings, opaque values are what their type names, and sets are arrays. */
export type Outside<V> =
  V extends Opaque<string, infer T>
    ? T
    : V extends Id<string>
      ? string
      : V extends string | number | boolean | null
        ? V
        : V extends readonly unknown[]
          ? { readonly [I in keyof V]: Outside<V[I]> }
          : V extends Iterable<infer Member>
            ? readonly Outside<Member>[]
            : { readonly [K in keyof V as K extends symbol ? string : K]: Outside<V[K]> };

/** A method for each request. It resolves to the reply, or to a refusal. */
export type Calls<N> = N extends Kinds
  ? { readonly [K in keyof Merged<N[keyof N]["requests"]>]: Call<Merged<N[keyof N]["requests"]>[K]> }
  : never;
type Call<R> = (
  ...args: object extends Lookup<R, "args"> ? [args?: object] : [args: Outside<Lookup<R, "args">>]
) => Promise<
  | Flat<{ readonly type: "ok" } & Outside<Lookup<R, "reply">>>
  | { readonly type: "refused"; readonly why: string }
  | { readonly type: "unknown" }
>;
