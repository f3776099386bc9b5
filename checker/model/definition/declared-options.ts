import type { AnySpec, Instance } from "../../../specs/language/index.ts";

type Options = Instance<AnySpec>["options"];

/** The options of an instance without those that `bounds` made of its constants. */
export const getDeclaredOptions = ({ options, constants }: Instance<AnySpec>): Options => {
  const made = options.bounds?.(constants) ?? {};
  return Object.fromEntries(Object.entries(options).filter(([name]) => !(name in made)));
};

/** The `bounds` of these instances, if all that have any have the same. */
export const findSharedBounds = (
  instances: readonly Instance<AnySpec>[],
): Pick<Options, "bounds"> => {
  const [bounds, ...others] = new Set(instances.flatMap(({ options }) => options.bounds ?? []));
  return bounds === undefined || others.length > 0 ? {} : { bounds };
};
