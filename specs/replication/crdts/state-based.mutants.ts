// Mutants that apply to any state-based replicated data type.
import { type Instance, mutant } from "../../language/index.ts";
import { type Sizes, type StateBased, stateBased } from "./state-based.ts";

type Base<E, U extends string> = Instance<ReturnType<typeof stateBased<E, U>>>;
const updatesOf = ({ constants }: { readonly constants: unknown }) => (constants as Sizes).updates;

export const ignoresStates = <E, U extends string>(
  base: Base<E, U>,
  also: readonly "validExecution"[] = [],
  { after = 2 } = {},
) =>
  mutant(base, "a replica ignores what the others send", {
    actions: {
      replicaMerges: {
        effect: (s, { r, m }) => {
          for (const update of m.seen) s.replica[r].seen.add(update);
        },
      },
    },
    breaks: "showsWhatItHasSeen",
    after,
    also: ["sameUpdatesSameState", ...also],
  });

export const replacesState = <E, U extends string>(
  base: Base<E, U>,
  also: readonly "validExecution"[] = [],
  { after = 4 } = {},
) =>
  mutant(base, "a replica replaces its state by the one that arrives last", {
    actions: {
      replicaMerges: {
        effect: (s, { r, m }) => {
          s.replica[r].state = [...m.state];
          for (const update of m.seen) s.replica[r].seen.add(update);
        },
      },
    },
    breaks: "sameUpdatesSameState",
    after,
    also: ["showsWhatItHasSeen", ...also],
  });

export const needNotArrive = <E, U extends string>(base: Base<E, U>, { after = 1 } = {}) =>
  mutant(base, "what is sent need not arrive", { fairness: {}, breaks: "converges", after });

export const updatesInTurn = <E, U extends string>(base: Base<E, U>) =>
  mutant(base, "a replica updates only when it has seen all", {
    actions: {
      replicaUpdates: { guard: (s, { r }) => s.made < updatesOf(base) && s.replica[r].seen.size === s.made },
    },
    breaks: "concurrent",
  });

export const losesLast = <E, U extends string>(base: Base<E, U>) =>
  mutant(base, "the last update reaches nobody else", {
    actions: { replicaMerges: { guard: (_s, { m }) => !m.seen.includes(updatesOf(base)) } },
    breaks: "allSeen",
    also: ["converges"],
  });

/** Returns the actions of a mutant whose replicas update and merge as `flawed` does. */
export const getActionsOf = <E, U extends string>(base: Base<E, U>, flawed: StateBased<E, U>) => {
  const { replicaUpdates, replicaMerges } = stateBased(base.spec.name, base.constants as Sizes, flawed).actions;
  return { replicaUpdates: { effect: replicaUpdates.effect }, replicaMerges: { effect: replicaMerges.effect } };
};
