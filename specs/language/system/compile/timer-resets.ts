// A timeout that keeps being reset never fires. Only a goal can notice that, so a system without goals needs no flags for it.
import type { Named, NodeKind, Untyped } from "../definition.ts";
import type { Compilation } from "./layout.ts";

/** Returns the name of the hidden flag of each timeout. */
export const listResetFlags = ({ hasGoals }: Compilation, { timers }: NodeKind): Named<string> => {
  const timeouts = hasGoals ? Object.keys(timers).filter((name) => timers[name].after !== undefined) : [];
  return Object.fromEntries(timeouts.map((name) => [name, `${name}WasReset`]));
};

export const noteTimerReset = (compilation: Compilation, kind: NodeKind, node: Untyped, timer: string): void => {
  const flag = listResetFlags(compilation, kind)[timer];
  if (flag !== undefined) node[flag] = true;
};
