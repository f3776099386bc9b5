import { listMembers, rejectUnknownMembers } from "../../../specs/language/members.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { hasLiveness, listLivenessNames } from "../../model/definition/liveness-names.ts";
import type { Model } from "../../model/definition/model.ts";
import { DEADLOCK } from "../../model/definition/properties.ts";
import type { CheckOptions, ClusterOptions } from "../../result.ts";

const CLUSTER_OPTIONS = listMembers<ClusterOptions>({ redis: true, store: true, onNotice: true });

/** Refuses what a cluster cannot do, before anything is started. */
export const validateClusterOptions = (
  model: Model,
  cluster: ClusterOptions,
  options: CheckOptions,
): void => {
  if ([cluster?.redis, cluster?.store].some((text) => typeof text !== "string" || text === ""))
    throw new SpecError(
      'a cluster needs an address and a folder: { redis: "redis://HOST:PORT", store: "DIR" }.',
    );
  rejectUnknownMembers("the options of a cluster", cluster, CLUSTER_OPTIONS);
  const { engine, workers = 1, memory } = options;
  if (engine === "reference")
    throw new SpecError("a cluster cannot use the reference engine. Leave out the engine.");
  if (workers > 1)
    throw new SpecError(
      "a cluster cannot be combined with workers. Start quorate worker once for each core.",
    );
  if (memory !== undefined)
    throw new SpecError(
      "a cluster cannot be combined with memory. Give --memory to quorate worker.",
    );
  for (const option of ["checkpoint", "compress", "hash", "profile"] as const)
    if (options[option])
      throw new SpecError(`a cluster cannot be combined with ${option}. Leave out one of them.`);
  if (hasLiveness(model)) throw createLivenessError(model);
};

const createLivenessError = (model: Model): SpecError => {
  const { target, invariants, steps, refinements, fairRefinements, witnesses, deadlock } = model;
  const refused = listLivenessNames(model).join(", ");
  const safetyOnly = refinements.filter((refinement) => !fairRefinements.includes(refinement));
  const others = [
    ...invariants,
    ...steps,
    ...safetyOnly,
    ...witnesses,
    ...(deadlock ? [{ name: DEADLOCK }] : []),
  ];
  const advice =
    others.length === 0
      ? ""
      : `, and the rest with ${others.map(({ name }) => `--property ${name}`).join(" ")}`;
  return new SpecError(
    `a cluster cannot decide liveness: ${refused} of ${target}. Check that on one machine${advice}`,
  );
};
