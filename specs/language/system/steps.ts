// Tells which node and which handler an action of a compiled system stands for, so that reports can use the author's terms.
import { getProcessAction } from "../process-metadata.ts";
import { findSystem, type NodeKind, type Untyped } from "./definition.ts";

export type HandlerSection = "on" | "timers" | "requests";

export const HANDLER_SECTIONS: readonly HandlerSection[] = ["on", "timers", "requests"];

/** A step that runs a handler. `label` is the name of its message, timer or request. */
export interface HandlerStep {
  readonly type: HandlerSection;
  readonly kind: NodeKind;
  readonly label: string;
}

export type SystemStep =
  | HandlerStep
  | { readonly type: "restart" | "stop"; readonly kind: NodeKind }
  | { readonly type: "lose" | "duplicate" }
  /** A step that the compiler has added for its own bookkeeping. */
  | { readonly type: "generated" };

/** With `lose: false`, a restart that loses a message is an action of its own. */
const RESTART_SUFFIXES = ["Restarts", "RestartsBeforeSending", "RestartsBeforeReceiving"];

/** Returns undefined if the spec is no system, or has no such action. */
export const findSystemStep = (spec: Untyped, action: string): SystemStep | undefined => {
  const system = findSystem(spec);
  if (system === undefined || !Object.hasOwn(spec.actions, action)) return undefined;
  const { process, step } = getProcessAction(spec.actions[action]) ?? {};
  const owner = system.kinds.find(({ name }) => name === process);
  if (owner !== undefined && step !== undefined) {
    const { label } = step;
    if (action === `on${label}` && Object.hasOwn(owner.on, label)) return { type: "on", kind: owner, label };
    if (Object.hasOwn(owner.timers, label)) return { type: "timers", kind: owner, label };
    if (Object.hasOwn(owner.requests, label)) return { type: "requests", kind: owner, label };
  }
  if (action === "lose" || action === "duplicate") return { type: action };
  for (const kind of system.kinds) {
    if (RESTART_SUFFIXES.some((suffix) => action === kind.name + suffix)) return { type: "restart", kind };
    if (action === `${kind.name}StoppedBeforeSending`) return { type: "lose" };
    if (action === `${kind.name}Stops`) return { type: "stop", kind };
  }
  return { type: "generated" };
};

export const isHandlerStep = (step: SystemStep | undefined): step is HandlerStep => step !== undefined && "label" in step;
