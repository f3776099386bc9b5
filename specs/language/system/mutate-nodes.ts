// Turns the `nodes` of a mutant into changes of the actions that a system compiles to.
import { rejectUnknownMembers } from "../unknown-members.ts";
import { type Named, requireSystem, type Untyped } from "./definition.ts";
import { findSystemStep, HANDLER_SECTIONS, isHandlerStep } from "./steps.ts";

export const mutateNodes = (mutant: string, spec: Untyped, nodes: Untyped): Named => {
  const location = `mutant "${mutant}": nodes`;
  const system = requireSystem(spec);
  const kindNames = system.kinds.map(({ name }) => name);
  rejectUnknownMembers(location, nodes, kindNames);
  for (const kind of system.kinds) {
    const sections = nodes[kind.name] ?? {};
    rejectUnknownMembers(`${location}.${kind.name}`, sections, HANDLER_SECTIONS);
    for (const section of HANDLER_SECTIONS)
      rejectUnknownMembers(`${location}.${kind.name}.${section}`, sections[section] ?? {}, Object.keys(kind[section]));
  }
  const changes = Object.keys(spec.actions).flatMap((action) => {
    const step = findSystemStep(spec, action);
    const change = isHandlerStep(step) ? nodes[step.kind.name]?.[step.type]?.[step.label] : undefined;
    return change === undefined ? [] : [[action, typeof change === "function" ? { effect: change } : change]];
  });
  return Object.fromEntries(changes);
};
