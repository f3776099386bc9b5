import type { AnySpec, Instance } from "../../specs/language/index.ts";
import { DECLARED } from "../../specs/language/spec.ts";
import { createErrorLocator, findCallerFile } from "./error-place.ts";
import { createOriginalTextFinder } from "./original.ts";
import type { Colors } from "./paint.ts";
import { createReceivedFormatter } from "./received.ts";
import { createDefinitionFinder } from "./source-location.ts";
import type { ReportContext } from "./surroundings.ts";

/** What a report on an instance is given beside the result, wherever the instance was made. */
export const createReportContext = (
  instance: Instance<AnySpec>,
  cwd: string,
  paint: Colors,
): Omit<ReportContext, "again"> => {
  const module = findInstanceModule(instance);
  return {
    colors: paint,
    spec: instance.spec,
    outOfReach: instance.options.outOfReach,
    formatReceived: createReceivedFormatter(instance),
    findDefinition: createDefinitionFinder(module, instance.spec, cwd),
    findOriginal: createOriginalTextFinder(module),
    locateError: createErrorLocator(instance, module, cwd),
  };
};

/** The module of the instance, or else the one in which its spec is declared. */
export const findInstanceModule = ({ address, spec }: Instance<AnySpec>): string | undefined => {
  if (address !== undefined) return address.module;
  const { [DECLARED]: declared } = spec as { readonly [DECLARED]?: Error };
  return findCallerFile(declared?.stack);
};
