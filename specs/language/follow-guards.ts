// Conditions that apply only when real code is compared with a spec. They are internal: a released spec of the catalogue uses
// them where an ordinary guard would change the counts and checkpoints of its instances.
import type { Instance } from "./instance.ts";
import type { AnySpec, Args, Spec } from "./spec.ts";
import type { Read } from "./type.ts";

// `quorate init --from` copies this file into a project, so it imports only public names.
type ActionsOf<D> = D extends Spec<any, infer A, any> ? A : never;

const FOLLOW_GUARDS = Symbol.for("quorate.followGuards");

/** Named conditions for some actions of a spec. */
export type ExtraGuards<State, A> = {
  readonly [K in keyof A]?: Readonly<Record<string, (state: State, args: Args<A[K]>) => boolean>>;
};

/** Adds conditions to actions that have named conditions, or no guard. Those for an action that the spec lacks are ignored. */
export const addGuards = <D extends AnySpec>(base: D, guards: object): D => {
  const actions = { ...base.actions };
  for (const [name, conditions] of Object.entries(guards))
    if (name in actions) actions[name] = { ...actions[name], guard: { ...actions[name].guard, ...conditions } };
  return { ...base, actions };
};

/** Records conditions that a search ignores. They may exclude only steps whose result other arguments also give. */
export const withFollowGuards = <D extends AnySpec>(base: D, guards: ExtraGuards<Read<D["state"]>, ActionsOf<D>>): D => ({
  ...base,
  [FOLLOW_GUARDS]: guards,
});

/** Returns the instance with the conditions of `withFollowGuards` in its guards. */
export const applyFollowGuards = (instance: Instance<AnySpec>): Instance<AnySpec> => {
  const guards = instance?.spec && Reflect.get(instance.spec, FOLLOW_GUARDS);
  return guards ? { ...instance, spec: addGuards(instance.spec, guards) } : instance;
};
