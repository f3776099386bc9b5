// The `nodes` of a mutant, which replaces handlers of a system under the names that the system gives them.
import { SpecError } from "../spec-error.ts";
import { rejectUnknownMembers } from "../unknown-members.ts";
import { findSystem, type Named, type Untyped } from "./definition.ts";
import { findSystemStep, HANDLER_SECTIONS, isHandlerStep } from "./steps.ts";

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

/** Returns the same changes by the names of the compiled actions. */
export const toActionChanges = (mutant: string, spec: Untyped, nodes: Untyped): Named => {
  if (nodes === undefined) return {};
  const location = `mutant "${mutant}": nodes`;
  const system = findSystem(spec);
  if (system === undefined) throw new SpecError(`${location} is only for a system. Write actions instead.`);
  const kindNames = system.kinds.map(({ name }) => name);
  rejectUnknownMembers(location, nodes, kindNames);
  for (const kind of system.kinds) {
    const sections = nodes[kind.name] ?? {};
    rejectUnknownMembers(`${location}.${kind.name}`, sections, HANDLER_SECTIONS);
    for (const section of HANDLER_SECTIONS)
      rejectUnknownMembers(`${location}.${kind.name}.${section}`, sections[section] ?? {}, Object.keys(kind[section]));
  }
  const changes = Object.keys(spec.actions).flatMap((action) => {
    const step = findSystemStep(spec, action);
    const change = isHandlerStep(step) ? nodes[step.kind.name]?.[step.type]?.[step.label] : undefined;
    return change === undefined ? [] : [[action, typeof change === "function" ? { effect: change } : change]];
  });
  return Object.fromEntries(changes);
};
