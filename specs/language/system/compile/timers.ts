// Compiles the timers of a node. One with `every` is a step of the protocol, and one with `after` has the role "timeout".
import { describeGuard, IMPLICIT_ACTION, markPartEffect, PROCESS_ACTION } from "../../process-metadata.ts";
import { boolean } from "../../types/domain.ts";
import type { Named, NodeKind, Untyped } from "../definition.ts";
import { type Compilation, describeActor, getNodeState, getSelf, nameAction, pickArguments } from "./layout.ts";
import { compileHandler, withSourceOf } from "./run-handler.ts";
import { listResetFlags } from "./timer-resets.ts";

/** Returns the hidden fields that the timers add to a node. */
export const buildTimerFields = (compilation: Compilation, kind: NodeKind): Named =>
  Object.fromEntries(Object.values(listResetFlags(compilation, kind)).map((flag) => [flag, boolean]));

export const compileTimers = (compilation: Compilation, kind: NodeKind): Named => {
  const actions: Untyped = {};
  const flags = listResetFlags(compilation, kind);
  const getOwnState = (s: Untyped, args: Untyped) => getNodeState(s, kind, getSelf(kind, args));
  for (const [label, timer] of Object.entries(kind.timers)) {
    const [name, flag] = [nameAction(compilation.system, kind, label), flags[label]];
    const isRunning = (s: Untyped, args: Untyped) => !getOwnState(s, args)[flag];
    actions[name] = {
      ...(timer.after !== undefined && { role: "timeout" }),
      ...describeActor(kind, compilation.types.translateParameters(timer.choose)),
      ...compileHandler(compilation, kind, label, timer, {
        getId: (args) => getSelf(kind, args),
        listInputs: (args) => [pickArguments(args, timer.choose)],
        conditions: flag === undefined ? {} : { notReset: withSourceOf(`!me.${flag}`, isRunning) },
      }),
    };
    if (flag === undefined) continue;
    const effect = (s: Untyped, args: Untyped) => {
      getOwnState(s, args)[flag] = false;
    };
    markPartEffect(effect);
    actions[`${name}Runs`] = {
      ...describeActor(kind),
      guard: describeGuard((s: Untyped, args: Untyped) => getOwnState(s, args)[flag], `${label} was reset`),
      effect,
      [IMPLICIT_ACTION]: () => ({}),
      [PROCESS_ACTION]: { process: kind.name },
    };
  }
  return actions;
};
