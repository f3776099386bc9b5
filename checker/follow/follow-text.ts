// The messages and the report of `follow`. Ids have the spec's names here.
import type { AnySpec, Instance } from "../../specs/language/index.ts";
import type { Divergence } from "../conform/divergence.ts";
import { listUncheckedProperties } from "../conform/followed-model.ts";
import { memoizeByObject } from "../model/schema/memoize.ts";
import { NO_COLORS } from "../report/colors.ts";
import { createPlainContext } from "../report/conformance-text.ts";
import { CLASS_DESCRIPTIONS, explainDivergence } from "../report/divergence-text.ts";
import { formatRows } from "../report/text-layout.ts";
import type { FollowReport } from "./types.ts";

const getContext = memoizeByObject(createPlainContext);

/** Says why a step failed. The spec's state is left out, because large bounds make it huge. */
export const explainFailure = (instance: Instance<AnySpec>, divergence: Divergence): string[] => {
  const { broken, bound, hidden, cap } = divergence;
  if (broken) return [describeViolation(broken.invariants)];
  if (bound) return [bound, `Raise a constant: ${formatConstants(instance)}`];
  if (hidden) return [`it matches only with maxHidden: ${hidden.needed}`];
  if (cap) return [`${CLASS_DESCRIPTIONS.inconclusive}. Observe more of the state.`];
  return [...new Set(explainDivergence({ ...divergence, lockstep: true }, getContext(instance)))];
};

export const describeViolation = (invariants: readonly string[]): string =>
  `the run violates the invariant ${invariants.join(" and ")}`;

const formatConstants = ({ constants }: Instance<AnySpec>): string =>
  Object.entries(constants ?? {})
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(" ");

/** Says what the option `invariants` leaves unchecked. */
export const describeInvariants = (invariants: boolean | "end"): string | undefined => {
  if (invariants === true) return undefined;
  return invariants
    ? "checked only in the last state (invariants: true checks each)"
    : "not checked";
};

export const formatFollowReport = (
  instance: Instance<AnySpec>,
  { verdict, steps, taken, neverTaken, notObserved }: Omit<FollowReport, "text">,
  invariants: boolean | "end",
  failure: string | undefined,
): string =>
  [
    failure ?? instance.target,
    ...formatRows(
      [
        ["constants", formatConstants(instance)],
        [
          "taken",
          Object.entries(taken)
            .map((entry) => entry.join(" "))
            .join(", "),
        ],
        ["never taken", neverTaken.join(", ")],
        ["not observed", notObserved.join(", ")],
        ["not checked", listUncheckedProperties(instance).join(", ")],
        ["invariants", describeInvariants(invariants)],
      ],
      NO_COLORS,
    ),
    `${verdict} ${instance.target} steps=${steps}`,
  ].join("\n");
