// Compiles the steps that parts take by themselves, and tells them what the processes are waiting for.

import type { ListRequests, PartAction, PartRequest, Parts } from "../part.ts";
import { AT, describeGuard, getProcessAction, IMPLICIT_ACTION, markPartEffect, SELF } from "../process-metadata.ts";
import { listAllValues } from "../types/domain.ts";
import { listMessageTypes } from "../types/network.ts";
import type { Fields } from "../types/type.ts";
import { createContext, getFrame, listClients, type ProcessScope, type Untyped } from "./process-context.ts";

/** The members of a program that the steps of its parts depend on. */
interface ProgramScope {
  readonly variables: Fields;
  readonly processes: readonly ProcessScope[];
  /** The actions of the processes. */
  readonly steps: Untyped;
  /** The values of each choice from a type such as a record. A checkpoint could not hash a guard that lists them itself. */
  readonly compositeValues: ReadonlyMap<unknown, readonly unknown[]>;
}

type Condition = (state: Untyped, me: Untyped) => boolean;

const COMPOSITE_KINDS = ["tuple", "list", "set", "optional", "record", "map", "variants"];
/** The checker has the same limit for a parameter. */
const MAX_CHOICES = 100_000;

export const compilePartActions = (parts: Parts, program: Omit<ProgramScope, "compositeValues">): Untyped => {
  const declared = Object.entries(parts).flatMap(([part, { actions = {} }]) =>
    Object.entries<any>(actions).map(([suffix, action]) => ({ part, name: `${part}${suffix}`, action })),
  );
  const needsRequests = declared.some(({ action }) => action.environment);
  const composites = Object.values(program.steps)
    .flatMap(({ params, when }) => (needsRequests && when !== false ? Object.values<any>(params) : []))
    .filter((param) => COMPOSITE_KINDS.includes(param?.kind));
  const scope = { ...program, compositeValues: new Map(composites.map((type) => [type, listAllValues(type, MAX_CHOICES)])) };
  const compiled = declared.map(({ part, name, action }) => [name, compilePartAction(part, action, scope)] as const);
  for (const [, { effect }] of compiled) markPartEffect(effect);
  return Object.fromEntries(compiled);
};

const compilePartAction = (part: string, action: PartAction<any>, program: ProgramScope): Untyped => {
  const { params = {}, guard, effect, role, environment = false, enabledIf = `${part} allows it` } = action;
  if (!environment) {
    return {
      params,
      role,
      guard: describeGuard((s: Untyped, args: Untyped) => guard(s[part], args), enabledIf),
      effect: (s: Untyped, args: Untyped) => effect(s[part], args),
    };
  }
  const clients = listClients(program.processes, part);
  const bindRequests =
    (state: Untyped): ListRequests =>
    (client, operation) =>
      clients
        .filter(({ id }) => id === client)
        .flatMap(({ process, args }) => listStepRequests(program, process, state, args, { part, operation }));
  return {
    params,
    environment,
    role,
    guard: describeGuard((s: Untyped, args: Untyped) => guard(s[part], args, bindRequests(s)), enabledIf),
    effect: (s: Untyped, args: Untyped) => effect(s[part], args, bindRequests(s)),
    [IMPLICIT_ACTION]: (steps: Untyped) => compilePartAction(part, action, { ...program, steps }),
  };
};

/** Evaluates the guard of a process's next step for each choice, and records its calls of one operation. */
const listStepRequests = (
  program: ProgramScope,
  process: ProcessScope,
  state: Untyped,
  actor: Untyped,
  { part, operation }: { readonly part: string; readonly operation: string },
): PartRequest[] => {
  const action = program.steps[process.actionNames[getFrame(process, state, actor)[AT]]];
  const { guard = {}, effect } = getProcessAction(action)?.step?.written ?? {};
  const conditions = (typeof guard === "function" ? [guard] : Object.values(guard as object)) as Condition[];
  // A condition whose only parameter is the state cannot call a part.
  if (conditions.every(({ length }) => length === 1)) return [];

  const evaluate = (args: Untyped, grantsAll: boolean) => {
    const granted: unknown[][] = [];
    const denied: unknown[][] = [];
    const members = { choices: Object.keys(args).filter((name) => name !== SELF) };
    const me = createContext(process, state, args, members, {
      effect,
      intercept: (called, call, run) => {
        const result = run();
        if (called !== part || call.name !== operation) return result;
        (result ? granted : denied).push([...call.args]);
        return result || grantsAll;
      },
    });
    return { holds: conditions.every((holds) => holds(state, me)), granted, denied };
  };
  return listChoices(program, action.params, state, actor).flatMap((args): PartRequest[] => {
    const { holds, granted, denied } = evaluate(args, false);
    if (holds) return [{ granted, denied: [] }];
    if (denied.length === 0) return [];
    const ifGranted = evaluate(args, true);
    return ifGranted.holds ? [ifGranted] : [];
  });
};

/** Returns the domain of an id, or undefined for any other value. */
const findIdDomain = (type: Untyped | undefined, value: unknown): Untyped | undefined => {
  if (type === undefined || value === null || type.atoms?.includes(value)) return undefined;
  return type.kind === "ids" ? type : findIdDomain(type.of, value);
};

/** Ids of two kinds may be equal at run time, so their domains are compared too. */
const isSameQueue = ({ shapes }: Untyped, a: Untyped, b: Untyped): boolean =>
  ["from", "to"].every(
    (end) => a[end] === b[end] && findIdDomain(shapes[a.type][end], a[end]) === findIdDomain(shapes[b.type][end], b[end]),
  );

/** Lists the arguments that one process can take a step with. */
const listChoices = (
  { variables, compositeValues }: ProgramScope,
  params: Untyped,
  state: Untyped,
  actor: Untyped,
): Untyped[] => {
  const listValues = (param: any, args: Untyped): readonly unknown[] => {
    if (Array.isArray(param)) return param;
    if (typeof param.from === "function") return [...param.from(state, args)];
    if (param.kind !== "drawn") return compositeValues.get(param) ?? param.values;
    const network = Object.keys(variables).find((name) => variables[name] === param.network)!;
    const messages: Untyped[] = [...state[network]];
    const isReceivable = (message: Untyped, i: number): boolean =>
      param.network.discipline !== "ordered" || messages.findIndex((other) => isSameQueue(param.network, other, message)) === i;
    return messages.filter(
      (message, i) => isReceivable(message, i) && (listMessageTypes(param)?.includes(message.type) ?? true),
    );
  };
  let choices = [actor];
  for (const [name, param] of Object.entries(params)) {
    if (name !== SELF)
      choices = choices.flatMap((args) => listValues(param, args).map((value) => ({ ...args, [name]: value })));
  }
  return choices;
};
