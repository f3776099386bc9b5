/**
 * The clients of a replicated log, which submit commands and wait for their acknowledgements. The promise in replicated-log.ts
 * and the protocols that refine it have the same clients, if the constant `requests` is set.
 *
 * Source:     Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.3.
 * Simplified: Each command has a client of its own, and no result. One whose outcome is unknown stays pending.
 */
import {
  type AnySpec,
  type Args,
  type Fields,
  listOf,
  optional,
  type Read,
  range,
  record,
  type Spec,
  spec,
} from "../language/index.ts";

/** The clients' view. Commands are numbered from 0 in the order of their submission, so a command identifies its request. */
export interface ClientState {
  /** `acknowledgedAt` is the number of commands that had been submitted when this one was acknowledged. */
  readonly requests: readonly { readonly acknowledgedAt: number | null }[];
}

/** The arguments of the clients' actions. */
export interface ClientActions {
  submit: { command: number };
  acknowledge: { command: number };
}

/** Named conditions for some actions of a spec. */
type ExtraGuards<State, A> = {
  readonly [K in keyof A]?: Readonly<Record<string, (state: State, args: Args<A[K]>) => boolean>>;
};

/** How a log serves its clients. */
export interface ClientRules<S extends Fields, A> {
  readonly commands: number;
  /** More conditions for the actions that put a command into a log. */
  readonly guards: ExtraGuards<Read<S> & ClientState, A>;
  /** Whether the command may be acknowledged. */
  readonly isCommitted: (s: Read<S>, command: number) => boolean;
}

/** The type of a spec leaves out `requests`, because only some of its instances have that variable. */
export const clientsOf = (state: object): ClientState => state as ClientState;

export const isSubmitted = (s: ClientState, command: number): boolean => command < s.requests.length;

/** Returns the actions with more named conditions in their guards. Those for an action that the spec lacks are ignored. */
const addGuards = (base: AnySpec, guards: object): AnySpec["actions"] => {
  const actions = { ...base.actions };
  for (const [name, conditions] of Object.entries(guards))
    if (name in actions) actions[name] = { ...actions[name], guard: { ...actions[name].guard, ...conditions } };
  return actions;
};

/** Adds the variable `requests`, and the actions `submit` and `acknowledge`, to a spec that has one initial state. */
export const addClients = <S extends Fields, A, P extends string>(
  base: Spec<S, A, P>,
  { commands, guards, isCommitted }: ClientRules<NoInfer<S>, NoInfer<A>>,
): Spec<S, A & ClientActions, P> => {
  const Command = range(0, commands - 1);
  const clients = spec({
    name: base.name,
    state: { requests: listOf(record({ acknowledgedAt: optional(range(1, commands)) }), { atMost: commands }) },
    init: { requests: [] },
    actions: {
      /** With `requests`: a client sends the next command. It may reach any replica at any later time, or never. */
      submit: {
        environment: true,
        params: { command: Command },
        guard: { next: (s, { command }) => command === s.requests.length },
        effect: (s) => {
          s.requests.push({ acknowledgedAt: null });
        },
      },
      /** With `requests`: a client learns that its command has taken effect. */
      acknowledge: {
        params: { command: Command },
        guard: {
          pending: (s, { command }) => isSubmitted(s, command) && s.requests[command].acknowledgedAt === null,
          committed: (s, { command }) => isCommitted(s as Read<S>, command),
        },
        effect: (s, { command }) => {
          s.requests[command] = { acknowledgedAt: s.requests.length };
        },
      },
    },
    // A client that has retried may get a second answer.
    repeatable: { acknowledge: (s, { command }) => isSubmitted(s, command) && s.requests[command].acknowledgedAt !== null },
  });
  return {
    ...base,
    state: { ...base.state, ...clients.state },
    init: { ...base.init, ...clients.init },
    actions: { ...addGuards(base, guards), ...clients.actions },
    repeatable: { ...base.repeatable, ...clients.repeatable },
  } as Spec<S, A & ClientActions, P>;
};
