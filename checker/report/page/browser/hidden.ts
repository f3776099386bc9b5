// Leaves out of a diagram what `--hide` or the spec's `hidden` names. Nothing here touches the DOM.
// A hidden path consists of a variable and fields. It omits the keys of maps and lists.

import type { Json, StateRead } from "../../../result.ts";
import type { Shape } from "../../state-shape.ts";
import type { TraceData } from "../page-data.ts";
import { isObject } from "../values.ts";

/** Whether a path is hidden, by itself or as part of something that is. */
export const isHidden = ({ hidden = [] }: TraceData, path: readonly string[]): boolean =>
  path.some((_, i) => hidden.includes(path.slice(0, i + 1).join(".")));

/** Removes a field from a record, or from each record in a collection. */
export const omitField = (value: Json, path: readonly string[]): Json => {
  if (Array.isArray(value)) return value.map((member) => omitField(member, path));
  if (!isObject(value)) return value;
  const [name, ...rest] = path;
  if (!Object.hasOwn(value, name))
    return Object.fromEntries(
      Object.entries(value).map(([key, member]) => [key, omitField(member, path)]),
    );
  const { [name]: field, ...others } = value;
  return rest.length === 0 ? others : { ...value, [name]: omitField(field, rest) };
};

/** Removes the hidden fields from the value at a path. */
export const omitHiddenFields = (
  { hidden = [] }: TraceData,
  path: readonly string[],
  value: Json,
): Json =>
  hidden
    .filter((one) => one.startsWith(`${path.join(".")}.`))
    .map((one) => one.split(".").slice(path.length))
    .reduce(omitField, value);

const omitKeys = (shape: Shape | undefined, [name, ...rest]: readonly string[]): string[] => {
  if (name === undefined) return [];
  if (shape?.fields === undefined && shape?.of !== undefined) return omitKeys(shape.of, rest);
  return [name, ...omitKeys(shape?.fields?.[name], rest)];
};

/** Lists the values that the violated property read in the last state, apart from hidden ones. */
export const listShownReads = (data: TraceData): StateRead[] =>
  (data.why?.reads ?? []).flatMap((read) => {
    const [variable, ...rest] = read.path;
    const path = [variable, ...omitKeys(data.facts.shapes[variable], rest)];
    if (read.state === "before" || isHidden(data, path)) return [];
    return [{ ...read, value: omitHiddenFields(data, path, read.value) }];
  });
