import { buildModel } from "../../checker/model/definition/build-model.ts";
import type { Model } from "../../checker/model/definition/model.ts";
import { catalogue } from "../../specs/index.ts";
import type { AnySpec, Instance } from "../../specs/language/index.ts";

type Catalogued = Instance<AnySpec> & { readonly mutant?: string };

/** Of each protocol, the instances that record at most so many states, the smallest first, and their mutants. */
export const catalogued = (
  most: number,
): Promise<{ instances: Catalogued[]; mutants: Catalogued[] }[]> =>
  Promise.all(
    catalogue.map(async ({ load }) => {
      const all = (Object.values(await load()) as Catalogued[]).filter(
        (one) => one?.kind === "instance",
      );
      const size = ({ options }: Catalogued) => options.expect?.states ?? Number.POSITIVE_INFINITY;
      const instances = all
        .filter((one) => one.mutant === undefined && size(one) <= most)
        .sort((a, b) => size(a) - size(b));
      const mutants = all.filter(
        (one) => one.mutant !== undefined && instances.some(({ target }) => target === one.target),
      );
      return { instances, mutants };
    }),
  );

export const withoutLiveness = (instance: Instance<AnySpec>): Model => ({
  ...buildModel(instance),
  liveness: [],
});
