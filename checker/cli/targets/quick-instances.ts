// Selects the instances of `quorate check --quick`: one small instance of each spec in the catalogue.
import { catalogue } from "../../../specs/index.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { findTopicSpec } from "../../../specs/topics.ts";
import type { CheckFlags } from "../flags.ts";
import { type AnyInstance, classifyExports } from "./module-exports.ts";

export const loadQuickInstances = async (
  targets: readonly string[],
  { constants, mutant, property, watch }: CheckFlags,
): Promise<AnyInstance[]> => {
  const hasSelection = [constants, mutant, property, watch].some((flag) => flag !== undefined);
  if (hasSelection || targets.some((target) => target !== "catalogue"))
    throw new SpecError(
      "--quick checks one small instance of every built-in spec, so it takes no target, --constants, --mutant, --property or --watch. To check something else, leave out --quick.",
    );
  return Promise.all(
    catalogue.map(async ({ protocol, load }) => {
      const target = `${protocol}/${findTopicSpec(protocol)?.quick}`;
      const instances = [...classifyExports(await load()).instances.values()];
      return instances.find((instance) => instance.target === target)!;
    }),
  );
};
