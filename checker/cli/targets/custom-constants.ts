import { type AnySpec, instancesOf } from "../../../specs/language/index.ts";
import { findNearestNames, suggestion } from "../../../specs/language/nearest.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { findSharedBounds, getDeclaredOptions } from "../../model/definition/declared-options.ts";
import { type AnyInstance, isSpec } from "./module-exports.ts";
import { matchesName, type ResolvedTarget } from "./resolve-targets.ts";

/**
 * The spec at a place with other constants. Named with an instance, it keeps that instance's bounds, and never what is
 * recorded of it: that was counted with its own constants. Named as a protocol, it gets the `bounds` that its instances share.
 * The constants replace all of the target's own, and `notify` is told which of those are left out.
 */
export const instantiateWithConstants = (
  place: ResolvedTarget,
  constants: unknown,
  notify?: (message: string) => void,
): AnyInstance => {
  const { exports, name } = place;
  const like =
    name === undefined
      ? undefined
      : [...exports.instances].find(([exported, instance]) =>
          matchesName(name, exported, instance),
        )?.[1];
  const only = name !== undefined && like === undefined ? name : undefined;
  const specOf = findSpecFunction(place, constants, like?.spec.name, only);
  const spec = specOf(constants) as AnySpec;
  // Whoever names the function itself may well give what no instance does: an optional constant.
  if (only === undefined) rejectUnknownConstants(place, constants, spec);
  else rejectMisspelledConstants(place, constants, specOf);
  const ofSpec = [...exports.instances.values()].filter(
    (instance) => only === undefined && instance.spec.name === spec.name,
  );
  const replaced =
    like === undefined
      ? ofSpec.filter(({ options }) => place.isFile || options.default !== false)
      : [like];
  const dropped = describeDroppedConstants(replaced, constants);
  if (dropped.length > 0) {
    notify?.(
      `note: --constants replaces all constants of ${like?.target ?? place.text}. Dropped: ${dropped.join(", ")}. Add them to --constants to keep them.`,
    );
  }
  const options: AnyInstance["options"] =
    like === undefined ? findSharedBounds(ofSpec) : getDeclaredOptions(like);
  const { name: _itsOwn, expect: _ofItsConstants, ...bounds } = options;
  return instancesOf(like?.address?.module ?? exports.module)(
    specOf as (constants: object) => AnySpec,
    constants as object,
    bounds,
  );
};

/** The constants that the instances set and `given` does not, as `name=value`, or as `name` if the instances disagree. */
const describeDroppedConstants = (instances: readonly AnyInstance[], given: unknown): string[] => {
  const all = instances.map(({ constants }) => (constants ?? {}) as Record<string, unknown>);
  const names = new Set(
    all.flatMap((constants) =>
      Object.keys(constants).filter((name) => constants[name] !== undefined),
    ),
  );
  return [...names]
    .filter((name) => !Object.hasOwn(given ?? {}, name))
    .map((name) => {
      const values = new Set(all.map((constants) => JSON.stringify(constants[name])));
      return values.size === 1 ? `${name}=${[...values][0]}` : name;
    });
};

/** The one function of the module that makes a spec of these constants; of several, the one whose spec has the name. */
const findSpecFunction = (
  place: ResolvedTarget,
  constants: unknown,
  spec: string | undefined,
  only: string | undefined,
) => {
  const { text, exports } = place;
  const tried = [...exports.functions].filter(
    ([exported]) => only === undefined || exported === only,
  );
  const made = tried.map(([exported, specOf]) => ({
    exported,
    specOf,
    ...attempt(() => specOf(constants)),
  }));
  const specs = made.filter(
    ({ value }) => isSpec(value) && (spec === undefined || value.name === spec),
  );
  const [first] = specs;
  if (specs.length === 1) return first.specOf;
  const given = JSON.stringify(constants);
  if (specs.length > 1) {
    throw new SpecError(
      `${text} has several specs: give --constants to one of ${specs.map(({ exported }) => `${text}#${exported}`).join(", ")}`,
    );
  }
  const failed = made.find(({ error }) => error !== undefined);
  if (failed !== undefined) {
    throw new SpecError(
      `${text}#${failed.exported} cannot make a spec with the constants ${given}: ${failed.error}. ${describeExampleConstants(place)}`,
      { cause: failed.cause },
    );
  }
  throw new SpecError(
    `${text} exports no ${only === undefined ? "spec function" : `spec function "${only}"`} for the constants ${given}. Export the function that returns the spec beside its instances, or name its file: path/to/spec.ts#export`,
  );
};

const attempt = (
  run: () => unknown,
): { readonly value?: unknown; readonly error?: string; readonly cause?: unknown } => {
  try {
    return { value: run() };
  } catch (cause) {
    return { error: cause instanceof Error ? cause.message : String(cause), cause };
  }
};

/** A misspelt constant would be ignored, and another model verified than the one asked for. */
const rejectUnknownConstants = (
  { text, exports }: ResolvedTarget,
  constants: unknown,
  spec: AnySpec,
): void => {
  const known = [...exports.instances.values()]
    .filter((instance) => instance.spec.name === spec.name)
    .flatMap((instance) => Object.keys(instance.constants ?? {}));
  const stranger = Object.keys(constants ?? {}).find(
    (name) => known.length > 0 && !known.includes(name),
  );
  if (stranger === undefined) return;
  throw new SpecError(
    `${text}: unknown constant "${stranger}"; ${suggestion(stranger, known, "constants")} A constant that no instance uses can be given to the spec function itself: path/to/spec.ts#export`,
  );
};

/** The same where no instance says what there is: one that is not read, and much like one that is read and not given. */
const rejectMisspelledConstants = (
  { text, name }: ResolvedTarget,
  constants: unknown,
  specOf: (constants: unknown) => unknown,
): void => {
  if (typeof constants !== "object" || constants === null) return;
  const read = new Set<PropertyKey>();
  const watched = new Proxy(constants, {
    get: (target, name) => {
      read.add(name);
      return Reflect.get(target, name);
    },
    ownKeys: (target) => {
      for (const name of Reflect.ownKeys(target)) read.add(name);
      return Reflect.ownKeys(target);
    },
  });
  specOf(watched);
  const missed = [...read].filter(
    (name) => typeof name === "string" && !Object.hasOwn(constants, name),
  ) as string[];
  const misspelt = Object.keys(constants).find(
    (name) => !read.has(name) && findNearestNames(name, missed).length > 0,
  );
  if (misspelt === undefined) return;
  throw new SpecError(
    `${text}#${name} does not use the constant "${misspelt}"; did you mean ${findNearestNames(misspelt, missed).join(" or ")}?`,
  );
};

const describeExampleConstants = ({ exports }: ResolvedTarget): string => {
  const [some] = exports.instances.values();
  return some === undefined
    ? ""
    : `${some.target} has the constants ${JSON.stringify(some.constants)}`;
};
