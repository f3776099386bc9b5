// The type of a mutant's `nodes`, which replaces handlers of a system under the names that the system gives them.

type Lookup<T, K> = K extends keyof T ? T[K] : never;
type Body<Actions, A> = Lookup<Lookup<Actions, A>, "body">;
/** Only the handler of a message has no guard. */
type Guarded<Actions> = { [A in keyof Actions]: "guard" extends keyof Body<Actions, A> ? A : never }[keyof Actions];
type MessageOf<A> = A extends `on${infer T}` ? T : never;

interface HandlerChanges<Actions, Requests> {
  readonly on?: {
    readonly [T in MessageOf<Exclude<keyof Actions, Guarded<Actions>>>]?: Lookup<Body<Actions, `on${T}`>, "effect">;
  };
  readonly timers?: { readonly [A in Exclude<Guarded<Actions>, keyof Requests>]?: Body<Actions, A> };
  readonly requests?: { readonly [A in keyof Requests]?: Body<Actions, A> };
}

type ChangesOf<Kinds> = {
  readonly [K in keyof Kinds]?: HandlerChanges<Lookup<Kinds[K], "actions">, Lookup<Kinds[K], "requests">>;
};

/** The handlers that a mutant of the system `D` replaces. */
export type NodeChanges<D> = ChangesOf<NonNullable<Lookup<D, "kinds">>>;

/** The key of a system's function that turns `nodes` into changes of its actions (system/mutate-nodes.ts). */
export const MUTATE_NODES: unique symbol = Symbol.for("quorate.mutateNodes") as never;
