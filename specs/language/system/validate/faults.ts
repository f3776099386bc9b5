// Validates the faults of a system, and fills in their defaults.
import { suggestion } from "../../nearest.ts";
import { SpecError } from "../../spec-error.ts";
import { rejectUnknownMembers } from "../../unknown-members.ts";
import type { NodeKind, SystemFaults } from "../definition.ts";
import { requireObject } from "./members.ts";

export const buildFaults = (location: string, declared: unknown, kinds: readonly NodeKind[]): SystemFaults => {
  const faults = requireObject(location, declared, "{ duplicate: false }");
  rejectUnknownMembers(location, faults, ["lose", "duplicate", "reorder", "restart", "stayDown"]);
  const { lose = true, duplicate = true, reorder = true, restart = true, stayDown = {} } = faults;
  for (const [name, isOn] of Object.entries({ lose, duplicate, reorder, restart }))
    if (typeof isOn !== "boolean") throw new SpecError(`${location}.${name}: expected true or false.`);
  return { lose, duplicate, reorder, restart, stayDown: readStayDown(`${location}.stayDown`, stayDown, kinds) };
};

const readStayDown = (location: string, declared: unknown, kinds: readonly NodeKind[]): SystemFaults["stayDown"] => {
  const limits = Object.entries(requireObject(location, declared, "{ server: 1 }"));
  for (const [name, atMost = 0] of limits) {
    const kind = kinds.find((one) => one.name === name);
    const names = kinds.map((one) => one.name);
    if (kind === undefined) throw new SpecError(`${location}: there is no node "${name}"; ${suggestion(name, names, "nodes")}`);
    if (kind.ids === undefined)
      throw new SpecError(`${location}.${name}: only a node with ids can stay down. Declare it with ids("${name}", 1).`);
    if (!Number.isInteger(atMost) || atMost < 0)
      throw new SpecError(`${location}.${name}: expected how many nodes may stop for good, such as 1.`);
  }
  return Object.fromEntries(limits.filter(([, atMost]) => atMost !== undefined));
};
