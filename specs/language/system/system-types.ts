// The TypeScript types of a system. All of them are inferred from the literals that `system`, `node` and `spec` are given.
import type { MutableSteps } from "../mutant.ts";
import type { Definition, Spec } from "../spec.ts";
import type { Domain, Id, MemberOf } from "../types/domain.ts";
import type { InFlightMessages, Network } from "../types/network.ts";
import type { SetDraft } from "../types/set-types.ts";
import type { MapOf, PartialMapOf, PartialMapWrites, RecordOf, SetOf } from "../types/state.ts";
import type { Storable } from "../types/storable.ts";
import type { Fields, GuardState, Hidden, Initial, Read, Type, ValueType } from "../types/type.ts";
import type { Opaque } from "./opaque.ts";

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
type Received<M, T extends keyof M, W> = { readonly [K in keyof Message<M, T, W>]: Storable<Message<M, T, W>[K]> } & {};

/** A field as a handler edits it. What lies inside a list, a set or an optional is replaced, and never edited. */
type Draft<T> = T extends { readonly kind: "list" }
  ? ValueOf<T> extends readonly (infer Row)[]
    ? Row[]
    : never
  : T extends SetOf<infer V>
    ? SetDraft<V>
    : T extends { readonly kind: "record" | "ghost"; readonly fields: infer F }
      ? Drafts<F>
      : T extends MapOf<infer K, any, any, any, any, infer V>
        ? T extends { readonly write?: { clear(): void } | undefined }
          ? T extends PartialMapOf<K, infer Entry>
            ? { [Key in K & PropertyKey]: Entry | null } & PartialMapWrites<K, Entry>
            : never
          : { [Key in K & PropertyKey]: Draft<V> }
        : ValueOf<T>;
type Drafts<F> = { -readonly [K in keyof F as F[K] extends { kind: "set" } ? never : K]: Draft<F[K]> } & {
  readonly [K in keyof F as F[K] extends { kind: "set" } ? K : never]: Draft<F[K]>;
};

interface Operations<M, W, Resets extends unknown[]> {
  /** This node. */
  readonly id: ValueOf<W>;
  /** Sends a message. It leaves once the durable fields are on disk. */
  send<T extends TypesAt<M, "from", W>>(
    to: NoInfer<ValueOf<End<M[T], "to", W>>>,
    message: { readonly type: T } & NoInfer<Body<M, T>>,
  ): void;
  /** Sends a message to every other node that receives this type. */
  broadcast<T extends TypesAt<M, "from", W>>(message: { readonly type: T } & NoInfer<Body<M, T>>): void;
  /** Starts the wait of a timer with `after` again, as a heartbeat does for an election. One with `forEach` needs the key. */
  resetTimer(...timer: Resets): void;
}

/**
 * The type of `me`, for the parameter of a helper. `Me<typeof fields>` has those fields. A helper that sends also needs the
 * messages and the node: `Me<typeof durable & typeof volatile, typeof messages, typeof Server>`.
 */
export type Me<F, M = Record<never, never>, W = Who, Resets extends unknown[] = [name: any, key?: any]> = Flat<Drafts<F>> &
  Operations<M, W, Resets>;
type ReadOnlyMe<W, F> = Flat<Read<F> & { readonly id: ValueOf<W> }>;

/** The return type of a handler. It accepts `(me) => me.voters.delete(n)`, but no promise. */
// biome-ignore lint/suspicious/noConfusingVoidType: a plain `void` would accept an async function.
type Done = void | undefined | boolean | number;
type DelayMs = number | readonly [min: number, max: number];

interface Choosing<C, Effect> {
  /** The checker tries every combination of these values. A running node draws one at random. */
  readonly choose?: C;
  /** Runs atomically. The last argument has what was chosen. */
  readonly effect: Effect;
}

/** The key that a timer's functions get, as a list of arguments. It is empty for a timer without `forEach`. */
type RowKey<F, Field> = Field extends keyof F ? (F[Field] extends { readonly keys: Domain<infer K> } ? [key: K] : []) : [];
type Resets<F, TN, E> = TN extends unknown ? [name: TN, ...RowKey<F, Lookup<E, TN>>] : never;
type MapNames<F> = { [K in keyof F]: F[K] extends { readonly kind: "map" } ? K : never }[keyof F];

interface Timer<Self, Seen, C, Key extends unknown[], Maps = unknown>
  extends Choosing<C, (me: Self, ...inputs: [...Key, chosen: Values<NoInfer<C>>]) => Done> {
  /** The name of a map among the node's fields. Each of its keys then has a timer of its own. */
  readonly forEach?: Maps;
  /** The period of a retry, a heartbeat or a job. The check lets it fire at any time, and as often as it likes. */
  readonly every?: DelayMs;
  /** How long the node waits before it gives up. The check lets it fire too soon, but for a goal not forever. */
  readonly after?: DelayMs;
  /** The timer runs while this is true, also after a restart. */
  readonly guard?: (me: Seen, ...key: Key) => boolean;
}

type Reply<R> = unknown extends R ? Done : Values<R>;

interface Request<Self, Seen, A, R> {
  /** The types of the client's arguments. The checker tries every combination. */
  readonly args?: A;
  /** The types of the fields that `effect` returns. */
  readonly reply?: unknown;
  /** If this is false, the client is refused. */
  readonly guard?: (me: Seen, args: Values<NoInfer<A>>) => boolean;
  /** Runs atomically, and returns the reply. */
  readonly effect: (me: Self, args: Values<NoInfer<A>>) => Reply<NoInfer<R>>;
  /** Holds the reply back until this is true. `call` has the arguments and the reply. */
  readonly until?: (me: Seen, call: Flat<Values<NoInfer<A>> & Values<NoInfer<R>>>) => boolean;
  /** The check requires that `until` comes true in the end, unless you set this. */
  readonly mayNeverReply?: boolean;
}

/** The first half requires a handler for each message, and rejects any other. The second infers what each handler chooses. */
type Handlers<M, W, Self, C> = NoInfer<{
  readonly [T in TypesAt<M, "to", W>]:
    | ((me: Self, m: Received<M, T, W>) => Done)
    | Choosing<unknown, (me: Self, m: Received<M, T, W>, chosen: Values<Lookup<C, T>>) => Done>;
}> & { readonly [T in keyof C]: Chooses<C[T], T extends TypesAt<M, "to", W> ? unknown : never> };
type Chooses<C, Allowed> = { readonly choose?: C; readonly length?: Allowed; readonly effect?: Allowed };

/** The state and the handlers of one kind of node. */
export interface NodeDefinition<M, W, D, V, C, TN extends string, T, E, RN extends string, A, R> {
  /** The fields that are on disk before any message or reply of the same step leaves. */
  readonly durable?: D;
  /** The fields that a restart forgets. */
  readonly volatile?: V;
  /** A field starts with the first value of its type, such as 0, `null`, `false` or empty, unless it is listed here. */
  readonly init?: NoInfer<Partial<Initial<D & V>>>;
  /** Runs at the first start, and after each restart. */
  readonly start?: NoInfer<(me: Me<D & V, M, W, Resets<D & V, TN, E>>) => Done>;
  /** A handler for each type of message that this node receives. */
  readonly on?: Handlers<M, W, NoInfer<Me<D & V, M, W, Resets<D & V, TN, E>>>, C>;
  /** What the node does by itself. */
  readonly timers?: { readonly [K in TN]: unknown } & { readonly [K in keyof E]: { readonly forEach?: E[K] } } & {
    readonly [K in keyof T]: Timer<
      NoInfer<Me<D & V, M, W, Resets<D & V, TN, E>>>,
      NoInfer<ReadOnlyMe<W, D & V>>,
      T[K],
      RowKey<D & V, Lookup<E, K>>,
      NoInfer<MapNames<D & V>>
    >;
  };
  /** What clients can ask of the node. A request may come at any time, or never. */
  readonly requests?: { readonly [K in RN]: unknown } & { readonly [K in keyof R]: { readonly reply?: R[K] } } & {
    readonly [K in keyof A]: Request<
      NoInfer<Me<D & V, M, W, Resets<D & V, TN, E>>>,
      NoInfer<ReadOnlyMe<W, D & V>>,
      A[K],
      Lookup<R, K>
    >;
  };
  /** For each old `version`, a function from its durable fields as JSON to those of the next version. */
  readonly migrate?: { readonly [version: number]: (old: any) => object };
}

/** What the later calls need to know of one kind of node. */
interface KindTypes {
  readonly who: unknown;
  readonly fields: unknown;
  /** For each action: its parameters, and the types of its guard and effect. */
  readonly actions: Record<string, { params: unknown; body: unknown }>;
  readonly requests: Record<string, { args: unknown; reply: unknown }>;
}
type Kinds = Record<string, KindTypes>;
type SelfParam<W> = W extends string ? unknown : { self: ValueOf<W> };

type InferredKind<M, W, F, C, TN extends string, T, E, RN extends string, A, R> = {
  who: W;
  fields: F;
  actions: {
    [K in TypesAt<M, "to", W> & string as `on${K}`]: {
      params: { m: Message<M, K, W> } & Values<Lookup<C, K>>;
      body: {
        readonly effect: (me: Me<F, M, W, Resets<F, TN, E>>, m: Received<M, K, W>, chosen: Values<Lookup<C, K>>) => Done;
      };
    };
  } & {
    [K in TN]: {
      params: SelfParam<W> & Values<Lookup<T, K>>;
      body: Partial<
        Pick<Timer<Me<F, M, W, Resets<F, TN, E>>, ReadOnlyMe<W, F>, Lookup<T, K>, RowKey<F, Lookup<E, K>>>, "guard" | "effect">
      >;
    };
  } & {
    [K in RN]: {
      params: SelfParam<W> & Values<Lookup<A, K>>;
      body: Partial<
        Pick<Request<Me<F, M, W, Resets<F, TN, E>>, ReadOnlyMe<W, F>, Lookup<A, K>, Lookup<R, K>>, "guard" | "effect">
      >;
    };
  };
  requests: { [K in RN]: { args: Values<Lookup<A, K>>; reply: Values<Lookup<R, K>> } };
};

type Merged<U> = (U extends unknown ? (one: U) => void : never) extends (all: infer I) => void ? I : never;
type ActionsOf<N extends Kinds> = Merged<N[keyof N]["actions"]>;
type ParamsOf<N extends Kinds> = { [K in keyof ActionsOf<N>]: Lookup<ActionsOf<N>[K], "params"> } & {
  [K in keyof N & string as `${K}Restarts`]: SelfParam<N[K]["who"]>;
} & { lose: unknown; duplicate: unknown };
type BodiesOf<N extends Kinds> = { [K in keyof ActionsOf<N>]: Lookup<ActionsOf<N>[K], "body"> };
type RequestNames<N extends Kinds> = { [K in keyof N]: keyof N[K]["requests"] }[keyof N];
type AnyWho<N extends Kinds> = N[keyof N]["who"];

type Frame<F> = RecordOf<F, GuardState<F>>;
type FrameMap<K, T> = T extends Type<infer R, infer W, infer I, infer V, any> ? MapOf<K, R, W, I, V, T> : never;
type Answered<N extends Kinds, Name> = {
  [K in keyof N]: Name extends keyof N[K]["requests"]
    ? Flat<{ readonly node: ValueOf<N[K]["who"]> } & N[K]["requests"][Name]["args"] & N[K]["requests"][Name]["reply"]>
    : never;
}[keyof N];

/** The variables that properties read: one for each kind of node, the network, and the history. */
type StateOf<M, N extends Kinds, H extends PropertyKey> = Flat<
  {
    [K in keyof N]: N[K]["who"] extends string
      ? Frame<N[K]["fields"]>
      : FrameMap<ValueOf<N[K]["who"]>, Frame<Flat<N[K]["fields"] & { up: Domain<boolean> }>>>;
  } & {
    network: Network<Message<M, keyof M, AnyWho<N>>, InFlightMessages<Message<M, keyof M, AnyWho<N>>>>;
    history: RecordOf<{ [K in H]: SetOf<K extends keyof M ? Message<M, K, AnyWho<N>> : Answered<N, K>> }, Hidden>;
  }
>;
type AsFields<S> = S extends Fields ? S : never;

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

type PropertyMembers = "invariants" | "steps" | "witnesses" | "refines" | "liveness";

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
> extends Pick<Definition<S, A, never, I, T, W, F, L>, PropertyMembers | "fairness" | "finitelyOften" | "derived" | "hidden"> {
  /** By default messages are lost, duplicated and reordered, and nodes restart. */
  readonly faults?: Faults<KindName>;
  /** The requests and messages to remember. `s.history.NAME` is the set of all replies or messages that have been sent. */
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
  >(
    who: W,
    definition: NodeDefinition<M, NoInfer<W>, D, V, C, TN, T, E, RN, A, R> &
      NoInfer<[TypesAt<M, "to", W>] extends [never] ? unknown : { readonly on: unknown }>,
  ): System<M, N & { [K in NameOf<W>]: InferredKind<M, W, D & V, C, TN, T, E, RN, A, R> }>;

  /** Adds the properties, and returns an ordinary spec. `createNode`, `start` and `connect` take it too. */
  spec<
    const H extends RequestNames<N> | keyof M = never,
    const I extends string = never,
    const T extends string = never,
    const W extends string = never,
    const F extends string = never,
    const L extends string = never,
  >(
    claims: Claims<AsFields<StateOf<M, N, NoInfer<H>>>, ParamsOf<N>, keyof N, H, I, T, W, F, L>,
  ): Spec<AsFields<StateOf<M, N, H>>, ParamsOf<N>, I | T | W | F | L> & MutableSteps<BodiesOf<N>> & Runnable<N>;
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
