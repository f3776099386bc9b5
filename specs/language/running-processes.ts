// Finds out which process takes a step, for a spec with `running`. running.ts turns the answer into guards.
//
// Ids of different kinds are equal numbers at run time, so a value does not show whether it is a node or a client. Its domain
// does. So `by` is called once with domains in place of values: `({ m }) => m.to` then returns the domain of the receivers.

import { SpecError } from "./spec-error.ts";
import { listMessageTypes } from "./types/network.ts";

// The prover interprets this file, with domains of any size. So only the values of a `oneOf` are ever listed.
type Untyped = any;

/** A map of processes that `running` has a test for. */
export interface Processes {
  readonly variable: string;
  readonly keys: Untyped;
  readonly isRunning: (process: Untyped) => boolean;
  /** The variables of the spec. */
  readonly state: Untyped;
}

/** The process that must be running for a step. */
export interface Actor {
  readonly processes: Processes;
  readonly getId: (args: Untyped) => PropertyKey;
  /** Whether the id may also name something else, as in a network between `oneOf("client", "a", "b")`. */
  readonly mayBeOther: boolean;
}

/** How many values of a domain are processes of one map. */
type Overlap = "all" | "some" | "none" | "unclear";

export const listProcesses = ({ name, state, running }: Untyped): readonly Processes[] => {
  const example = "running: { node: (n) => n.up }";
  const entries = typeof running === "object" && running !== null ? Object.entries<Untyped>(running) : [];
  if (entries.length === 0) throw new SpecError(`${name}.running: expected a test for each map of processes: ${example}`);
  const all = entries.map(([variable, isRunning]) => {
    if (state?.[variable]?.kind !== "map" || state[variable].isPartial)
      throw new SpecError(`${name}.running.${variable}: expected the name of a variable that is a mapOf, as in ${example}`);
    if (typeof isRunning !== "function")
      throw new SpecError(`${name}.running.${variable}: expected a function of one process, as in ${example}`);
    return { variable, keys: state[variable].keys, isRunning, state };
  });
  for (const one of all) {
    const twin = all.find((other) => other !== one && ["all", "some"].includes(findOverlap(one, other.keys)));
    if (twin !== undefined)
      throw new SpecError(
        `${name}.running: ${one.variable} and ${twin.variable} have the same keys, so it is unclear which of them a step needs. Keep one test, or give each kind of process its own ids.`,
      );
  }
  return all;
};

const listMapKeys = (state: Untyped): Untyped[] =>
  Object.values<Untyped>(state).flatMap((type) => (type?.kind === "map" ? [type.keys] : []));

const listReceivers = (state: Untyped): Untyped[] =>
  Object.values<Untyped>(state).flatMap((type) =>
    type?.kind === "network" && type.discipline !== "sent" ? Object.values<Untyped>(type.shapes).map(({ to }) => to) : [],
  );

const isNumeric = (domain: Untyped): boolean => domain?.kind === "ids" || domain?.kind === "range";

const findNameOverlap = ({ keys }: Processes, names: readonly unknown[]): Overlap => {
  if (keys.kind !== "oneOf") return isNumeric(keys) ? "none" : "unclear";
  if (names.every((name) => keys.values.includes(name))) return "all";
  return names.some((name) => keys.values.includes(name)) ? "some" : "none";
};

export const findOverlap = (processes: Processes, domain: Untyped): Overlap => {
  const { keys, state } = processes;
  if (domain === keys) return "all";
  if (Array.isArray(domain))
    return domain.every((one) => typeof one === "string") ? findNameOverlap(processes, domain) : "unclear";
  switch (domain?.kind) {
    case "oneOf":
      return findNameOverlap(processes, domain.values);
    case "ids":
      return keys.kind === "ids" && keys.title === domain.title ? "all" : "none";
    case "range":
      // Numbers may stand for these processes, unless they have a map of their own.
      return listMapKeys(state).includes(domain) ? "none" : "unclear";
    case "boolean":
      return "none";
    default:
      return "unclear";
  }
};

/** Like `findOverlap`, but `by` may also return one fixed process: `by: () => keeper`. */
const findActorOverlap = (processes: Processes, found: Untyped, all: readonly Processes[]): Overlap => {
  const kinds = [...listMapKeys(processes.state), ...listReceivers(processes.state)];
  if (typeof found === "string") {
    if (processes.keys.kind !== "oneOf") return findNameOverlap(processes, [found]);
    // A name that the spec has nowhere else may be a slip.
    if (!kinds.some((kind) => kind?.kind === "oneOf" && kind.values.includes(found))) return "unclear";
    // A function may return another name for other arguments, so the condition tests each.
    return all.some((other) => other !== processes && findNameOverlap(other, [found]) === "all") ? "none" : "some";
  }
  if (typeof found !== "number") return findOverlap(processes, found);
  if (processes.keys.kind === "oneOf") return "none";
  return kinds.filter(isNumeric).every((kind) => findOverlap(processes, kind) === "all") ? "all" : "unclear";
};

/** Returns the domain of a parameter, also if `from` narrows it. */
export const getDomain = (param: Untyped): Untyped => (typeof param?.from === "function" ? param.of : param);

export const listMessageParameters = ({ params = {} }: Untyped): [string, Untyped][] =>
  Object.entries<Untyped>(params).filter(([, param]) => param?.kind === "drawn");

export const listReceivedTypes = (message: Untyped): readonly string[] =>
  listMessageTypes(message) ?? Object.keys(message.network.shapes);

/** Whether a parameter could be the process that acts. */
const mayBeProcess = (processes: Processes, domain: Untyped): boolean => {
  if (domain?.kind === "optional") return mayBeProcess(processes, domain.of);
  if (domain?.kind === "record") return Object.values(domain.fields).some((field) => mayBeProcess(processes, field));
  const isNumber = Array.isArray(domain) ? domain.every((one) => typeof one === "number") : domain?.kind === "range";
  if (isNumber) return processes.keys.kind === "range" && findOverlap(processes, domain) !== "none";
  return ["all", "some"].includes(findOverlap(processes, domain));
};

/** Whether a parameter is of a kind that sends messages. It may act, even if `running` has no test for it. */
const isSender = (state: Untyped, domain: Untyped): boolean =>
  Object.values<Untyped>(state).some(
    (type) => type?.kind === "network" && Object.values<Untyped>(type.shapes).some(({ from }) => from === domain),
  );

/** Returns the `by` that an action stands for, or undefined if it is a step of the environment that names no process. */
const inferBy = (location: string, action: Untyped, all: readonly Processes[]): Actor["getId"] | undefined => {
  const messages = listMessageParameters(action);
  const candidates = Object.keys(action.params ?? {}).filter((name) =>
    all.some((processes) => mayBeProcess(processes, getDomain(action.params[name]))),
  );
  const isEnvironment = action.environment === true || action.clock === true;
  if (candidates.length + messages.length === 0 && isEnvironment) return undefined;
  // In `sentMessages`, `to` is a field like any other. A step of the environment may take a message without receiving it.
  if (candidates.length === 0 && messages.length === 1 && messages[0][1].network.discipline !== "sent" && !isEnvironment) {
    const [[name]] = messages;
    return (args) => args[name].to;
  }
  const isRecord = (name: string) => getDomain(action.params[name]).kind === "record";
  const offered = Object.keys(action.params ?? {}).filter(
    (name) => candidates.includes(name) || isSender(all[0].state, getDomain(action.params[name])),
  );
  const choices = [
    ...offered.map((name) => (isRecord(name) ? `by: ({ ${name} }) => ${name}.theProcess` : `by: "${name}"`)),
    ...messages.map(([name]) => `by: ({ ${name} }) => ${name}.to`),
  ];
  const condition = choices.length > 1 ? "whichever takes the step" : "if that process takes the step";
  throw new SpecError(
    [
      `${location}: running needs to know which process takes this step, but it has no by. Add one of these to the action:`,
      `${choices.join(" or ") || "by: () => theProcess"}, ${condition}. A step that sends a message is taken by the sender`,
      'role: "recovery", if the step starts a process again',
      "evenIfDown: true, if no process of running takes it, as with a client's step or a partition",
    ].join("\n  "),
  );
};

/** Returns what `by` gives for domains in place of values, once for each type of message that the action can receive. */
const probeBy = (location: string, action: Untyped, getId: Actor["getId"]): unknown[] => {
  const toProbe = (domain: Untyped) => (domain?.kind === "record" ? domain.fields : domain);
  const params = Object.entries(action.params ?? {}).map(([name, param]) => [name, toProbe(getDomain(param))]);
  let probes = [Object.fromEntries(params)];
  for (const [name, message] of listMessageParameters(action))
    probes = probes.flatMap((args) =>
      listReceivedTypes(message).map((type) => ({ ...args, [name]: { ...message.network.shapes[type], type } })),
    );
  try {
    return probes.map((args) => getId(args));
  } catch {
    throw new SpecError(
      `${location}: with running, by must only pick a parameter or a field of a message, as in by: "n" or by: ({ m }) => m.to. Make the process a parameter of the action.`,
    );
  }
};

/** Returns undefined for a step that needs no running process. */
export const findActor = (location: string, action: Untyped, all: readonly Processes[]): Actor | undefined => {
  if (action.when === false || action.evenIfDown === true || action.role === "recovery" || action.upon !== undefined)
    return undefined;
  const { by = inferBy(location, action, all) } = action;
  if (by === undefined) return undefined;
  const names = Object.keys(action.params ?? {});
  if (typeof by !== "function" && !names.includes(by))
    throw new SpecError(
      `${location}: by: unknown parameter "${String(by)}"; the parameters are ${names.join(", ") || "none"}.`,
    );
  const getId: Actor["getId"] = typeof by === "function" ? by : (args) => args[by];
  const found = probeBy(location, action, getId);
  const actors = all.flatMap((processes) => {
    const overlaps = found.map((one) => findActorOverlap(processes, one, all));
    if (overlaps.every((overlap) => overlap === "none")) return [];
    const mayBeOther = overlaps.some((overlap) => overlap !== "all");
    // Names can be told apart while the spec runs, but numbers cannot.
    const isClear = !mayBeOther || (processes.keys.kind === "oneOf" && !overlaps.includes("unclear"));
    return [{ processes, getId, mayBeOther, isClear }];
  });
  if (actors.length <= 1 && actors.every(({ isClear }) => isClear)) return actors[0];
  const variables = actors.map(({ processes }) => processes.variable).join(" or ");
  throw new SpecError(
    `${location}: running cannot tell whether a process of ${variables} takes this step. Let by name a parameter or a field of a message whose domain is the keys of that map, with one action for each kind of process. If none takes it, add evenIfDown: true.`,
  );
};

/** Whether the process with this id is down. Something that is no process of the map never is. */
export const isDown = ({ processes, mayBeOther }: Omit<Actor, "getId">, s: Untyped, id: PropertyKey): boolean =>
  (!mayBeOther || processes.keys.values.includes(id)) && !processes.isRunning(s[processes.variable][id]);
