// Rejects two things of one name. Each kind of node becomes a variable of the spec, and each handler an action.
import { SpecError } from "../../spec-error.ts";
import { nameAction } from "../compile/layout.ts";
import type { NodeKind, SystemDefinition } from "../definition.ts";

/** A name, and a phrase for what has it. */
type Claim = readonly [name: string, owner: string];

const OWN_VARIABLES: readonly Claim[] = [
  ["network", "the messages in flight"],
  ["history", "the history"],
  ["uncounted", "the history"],
  ["waiting", "the replies that until holds back"],
  ["now", "the clock"],
  ["timeZero", "the clock"],
];

/** The earlier claim wins, so the author's come last. */
const rejectClash = (systemName: string, claims: readonly Claim[]): void => {
  const owners = new Map<string, string>();
  for (const [name, owner] of claims) {
    if (owners.has(name))
      throw new SpecError(`${systemName}: the name "${name}" is taken by ${owners.get(name)}. Rename ${owner}.`);
    owners.set(name, owner);
  }
};

const listGeneratedActions = (system: SystemDefinition): Claim[] => [
  ["lose", "the fault that loses a message"],
  ["duplicate", "the fault that duplicates a message"],
  ["timePasses", "the clock"],
  ...Object.keys(system.messages).map((type): Claim => [`on${type}`, `the handler of ${type}`]),
  ...system.kinds.flatMap((kind): Claim[] => [
    [`${kind.name}Restarts`, `the restart of ${kind.name}`],
    [`${kind.name}Stops`, `the stop of ${kind.name}`],
    ...Object.keys(kind.timers).flatMap((label) =>
      ["Runs", "Expires"].map((step): Claim => [`${nameAction(system, kind, label)}${step}`, `a step of the timer ${label}`]),
    ),
  ]),
];

export const rejectNodeClashes = (systemName: string, kinds: readonly NodeKind[]): void => {
  const nodes = kinds.map(({ name }): Claim => [name, `the node ${name}`]);
  const twice = kinds.find(({ name }, i) => kinds.findIndex((other) => other.name === name) !== i);
  if (twice !== undefined)
    throw new SpecError(`${systemName}: node is called twice for ${twice.name}. Give all its members in one call.`);
  const members = kinds.flatMap(({ ids, name }) =>
    (ids?.values ?? []).map((id: unknown): Claim => [ids.nameOf(id), `a ${name}`]),
  );
  rejectClash(systemName, [...OWN_VARIABLES, ...members, ...nodes]);
};

export const rejectActionClashes = (system: SystemDefinition): void => {
  const { name: systemName, kinds } = system;
  const handlers = kinds.flatMap((kind) => [
    ...Object.keys(kind.timers).map((label): Claim => [nameAction(system, kind, label), `the timer ${label} of ${kind.name}`]),
    ...Object.keys(kind.requests).map(
      (label): Claim => [nameAction(system, kind, label), `the request ${label} of ${kind.name}`],
    ),
  ]);
  rejectClash(systemName, [...listGeneratedActions(system), ...handlers]);
};
