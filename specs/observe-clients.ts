// Records what a protocol tells its clients, so that its promises can be stated over their calls and replies.
import type { Abstract, Action, Args, Fields, Initial, Read, Spec, Write } from "./language/index.ts";
import { ghost, when } from "./language/index.ts";

interface Observer<S extends Fields, A, G extends Fields, I extends string, R extends string> {
  /** The types and initial values of the records. They become the ghost variable `observed`. */
  readonly state: G;
  readonly init: Initial<NoInfer<G>>;
  /** For each action, a function that records it when it is taken. It sees the protocol's state before the action. */
  readonly on: { readonly [K in keyof A]?: (observed: Write<NoInfer<G>>, s: Read<S>, args: Args<A[K]>) => void };
  readonly invariants?: Readonly<Record<I, (s: Read<S> & { readonly observed: Read<NoInfer<G>> }) => boolean>>;
  readonly refines: Readonly<Record<R, (s: Read<S> & { readonly observed: Read<NoInfer<G>> }) => Abstract>>;
}

const mapValues = <V>(object: Readonly<Record<string, V>> | undefined, map: (value: V, name: string) => unknown) =>
  Object.fromEntries(Object.entries(object ?? {}).map(([name, value]) => [name, map(value, name)]));

/**
 * Adds an observer's records and properties to a protocol that has one initial state. The records multiply the states, so unless
 * `isEnabled`, the protocol stays as it is and the observer's properties are turned off.
 */
export const observeClients = <
  S extends Fields,
  A,
  P extends string,
  G extends Fields,
  R extends string,
  I extends string = never,
>(
  isEnabled: boolean,
  protocol: Spec<S, A, P>,
  observer: Observer<NoInfer<S>, NoInfer<A>, G, I, R>,
): Spec<S, A, P | I | R> => {
  const invariants = mapValues<(s: never) => boolean>(observer.invariants, (holds) => when(isEnabled, holds));
  const refines = mapValues<(s: never) => Abstract>(observer.refines, (holds) => when(isEnabled, holds));
  const actions = mapValues(protocol.actions as object as Record<string, Action<S, A[keyof A]>>, (action, name) => {
    const record = observer.on[name as keyof A];
    if (record === undefined) return action;
    const effect = (s: Write<S> & Read<S> & { observed: Write<NoInfer<G>> }, args: Args<A[keyof A]>) => {
      record(s.observed, s, args);
      action.effect(s, args as never);
    };
    return { ...action, effect };
  });
  return {
    ...protocol,
    ...(isEnabled && {
      state: { ...protocol.state, observed: ghost(observer.state) },
      init: { ...protocol.init, observed: observer.init },
      actions,
    }),
    invariants: { ...protocol.invariants, ...invariants },
    refines: { ...protocol.refines, ...refines },
    properties: [...protocol.properties, ...Object.keys(invariants), ...Object.keys(refines)],
  } as unknown as Spec<S, A, P | I | R>;
};
