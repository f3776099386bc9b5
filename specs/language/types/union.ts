// Unions of types, as domains.

import { SpecError } from "../spec-error.ts";
import { createDomain, type Domain, formatTypeName, listValuesOf } from "./domain.ts";
import { hasInstants } from "./instant.ts";
import type { ValueType } from "./type.ts";

type ValueOf<T> = T extends ValueType<infer V> ? V : never;

const PLAIN_KINDS = ["oneOf", "range", "boolean"];

/**
 * A value of any of the types: `union(Node, oneOf("none", "all"))`, `union(range(0, 3), oneOf("infinity"))`. At most one of them
 * may be something other than `oneOf`, `range` or `boolean`. To combine several of those, use `variants`.
 */
export const union = <const T extends readonly ValueType<any>[]>(...members: T): Domain<ValueOf<T[number]>> => {
  const title = `union(${members.map(formatTypeName).join(", ")})`;
  const [of, ...others] = members.filter((member) => !PLAIN_KINDS.includes(member?.kind));
  const networkAdvice =
    of?.kind === "ids" && others[0]?.kind === "ids"
      ? " For a network, leave out between, and give each message type its ends: Ask: { from: Client, to: Server }."
      : "";
  if (others.length > 0)
    throw new SpecError(
      `${title}: only one member may be something other than oneOf, range or boolean. Use variants({ ... }) to tell ${formatTypeName(of)} from ${formatTypeName(others[0])}.${networkAdvice}`,
    );
  if (members.some(hasInstants))
    throw new SpecError(`${title}: a union cannot hold an instant. For "never", use optional(instant).`);
  const lists = members.map((member) => listValuesOf(member, title));
  const atoms = lists.filter((_, i) => members[i] !== of).flat();
  const nameOfMember = (of as Partial<Domain<unknown>> | undefined)?.nameOf ?? JSON.stringify;
  const isAtom = new Set(atoms);
  const nameOf = (value: unknown) => (isAtom.has(value) ? String(value) : nameOfMember(value));
  rejectOverlap(title, lists.flat(), [
    ...atoms.map(String),
    ...(of === undefined ? [] : lists[members.indexOf(of)].map((value) => nameOfMember(value))),
  ]);
  // A union with a counter is one too.
  const bound = members.map((member) => (member as { bound?: number }).bound).find((one) => one !== undefined);
  return createDomain("union", title, lists.flat() as ValueOf<T[number]>[], { of, atoms, nameOf, ...(bound && { bound }) });
};

/** Values must differ at run time, where ids are numbers, and in reports, where they are names. */
const rejectOverlap = (title: string, values: readonly unknown[], names: readonly string[]): void => {
  if (new Set(values).size === values.length && new Set(names).size === names.length) return;
  throw new SpecError(
    `${title}: two members have a value or a name in common. Ids count as the numbers from 0. Use variants({ ... }) to tell them apart.`,
  );
};
