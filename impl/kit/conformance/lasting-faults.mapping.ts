// Checks the option `lastingFaults` of `kitSimulation`, in which a slip would turn a demand off.
import { SpecError } from "../../../specs/language/spec-error.ts";
import { LASTING_FAULT_KINDS, type LastingFaults } from "../../runtime/simulator/lasting-faults.ts";
import { requireKnown } from "./calm.mapping.ts";

const OPTIONS = Object.keys({
  except: true,
  canRecover: true,
  repliesWithoutRetry: true,
  settlesAtRate: true,
  fallbackRate: true,
  freezes: true,
  isFullyObserved: true,
} satisfies Record<keyof LastingFaults<never>, true>);

/** The tolerance says how many nodes may be dead. */
const OPTIONAL_KINDS = LASTING_FAULT_KINDS.filter((kind) => kind !== "deadNode");

/** @throws SpecError if a name is misspelled, or a number is out of range. */
export const validateLastingFaults = (options: LastingFaults<never>): void => {
  requireKnown("lastingFaults", Object.keys(options), OPTIONS);
  requireKnown("lastingFaults.except", Object.keys(options.except ?? {}), OPTIONAL_KINDS);
  for (const name of ["settlesAtRate", "fallbackRate", "freezes"] as const) {
    const value = options[name];
    if (value !== undefined && !(Number.isFinite(value) && value > 0))
      throw new SpecError(
        `lastingFaults.${name} is ${value}; it must be a positive, finite number.`,
      );
  }
  if (options.fallbackRate !== undefined && options.settlesAtRate === undefined)
    throw new SpecError(
      "lastingFaults.fallbackRate has no effect without settlesAtRate. Set both, or remove it.",
    );
};
