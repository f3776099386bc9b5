/**
 * Validity of a replicated log, in a form that the prover can use: commands come from clients, and clients are told the truth.
 *
 * It needs the constant `requests`, which adds guards and so removes runs. It is therefore a theorem of its own, and a log's
 * other properties are proved without that constant.
 */
import type { AnySpec, Fields, Proof, Read } from "../language/index.ts";
import { type ClientActions, clientsOf, isSubmitted } from "./log-clients.ts";

/** Says where a protocol keeps its commands. `Args` are the arguments of the actions in `proposals`. */
interface LogAccess<State, Args> {
  /** Whether every command in memory, on disk or in a message passes the test. */
  readonly everyCommand: (s: State, test: (command: number) => boolean) => boolean;
  /** The actions in which a leader takes a command. */
  readonly proposals: readonly string[];
  /** Whether the leader has just logged the command of such an action. */
  readonly isLogged: (after: State, args: Args) => boolean;
  readonly isCommitted: (s: State, command: number) => boolean;
}

type Step = { readonly name: string; readonly args: unknown };

export const VALIDITY = ["validity", "commandIsLogged", "acknowledgedIsCommitted"] as const;

/** Adds the properties in `VALIDITY` to a spec with `requests`. Its variables and actions stay as they are. */
export const addLogValidity = <S extends Fields, Args>(
  plain: AnySpec & { readonly state: S },
  { everyCommand, proposals, isLogged, isCommitted }: LogAccess<Read<NoInfer<S>>, Args>,
): AnySpec => ({
  ...plain,
  invariants: {
    ...plain.invariants,
    /** Every log holds only commands that clients have submitted. */
    validity: (s: Read<S>) => everyCommand(s, (command) => isSubmitted(clientsOf(s), command)),
  },
  steps: {
    ...plain.steps,
    /** A leader logs the command that it takes. `validity` alone would let it log that of another client. */
    commandIsLogged: (_before: Read<S>, after: Read<S>, { name, args }: Step) =>
      !proposals.includes(name) || isLogged(after, args as Args),

    /** A command is acknowledged only once it is committed. */
    acknowledgedIsCommitted: (before: Read<S>, _after: Read<S>, { name, args }: Step) =>
      name !== "acknowledge" || isCommitted(before, (args as ClientActions["acknowledge"]).command),
  },
  properties: [...plain.properties, ...VALIDITY],
});

/** Commands are only ever copied, so validity needs few lemmas or none. The given `properties` are proved beside it. */
export const createValidityProof = ({ properties = [], notes = [], ...rest }: Proof): Proof => {
  const all = [...VALIDITY, ...properties];
  return {
    ...rest,
    properties: all,
    premises: { ...Object.fromEntries([...all, "no errors"].map((name) => [name, []])), ...rest.premises },
    // Proving that again would need most of the other theorem's lemmas.
    assumeNoErrors: true,
    notes: ["The theorem without requests rules out errors in the protocol's own steps.", ...notes],
  };
};
