// Finds out which process takes a step. running.ts turns the answer into guards for a spec with `running`. Without it, the
// checker uses the answer to notice a step of a process that `crashes` has stopped.
//
// Ids of different kinds are equal numbers at run time, so a value does not show whether it is a node or a client. Its domain
// does. So `by` is called once with domains in place of values: `({ m }) => m.to` then returns the domain of the receivers.

import { IS_RUNNING, WRITTEN_UPON } from "./process-metadata.ts";
import { SpecError } from "./spec-error.ts";
import { listMessageTypes } from "./types/network.ts";

// The prover interprets this file, with domains of any size. So only the values of a `oneOf` are ever listed.
type Untyped = any;

/** A map of processes that `running` or `crashes` has a test for. */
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
  /** What shows that this process acts: the action's `by`, the message that it receives, or its only such parameter. */
  readonly source?: "by" | "receiver" | "parameter";
  /** The id as a guard would write it, such as `m.to`, if that is known. */
  readonly expression?: string | undefined;
}

type Naming = Pick<Actor, "getId" | "source" | "expression">;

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
    const twin = all.find((other) => other !== one && overlaps(one, other.keys));
    if (twin !== undefined)
      throw new SpecError(
        `${name}.running: ${one.variable} and ${twin.variable} have the same keys, so it is unclear which of them a step needs. Keep one test, or give each kind of process its own ids.`,
      );
  }
  return all;
};

/** Lists the maps that a `crashes` fault acts on, each with the test of its first such fault. */
export const listCrashingProcesses = ({ state, actions }: Untyped): readonly Processes[] =>
  Object.entries<Untyped>(state).flatMap(([variable, type]) => {
    const crash = Object.values<Untyped>(actions).find(
      (one) => one?.[IS_RUNNING] && (one.upon ?? one[WRITTEN_UPON]) === type && one.when !== false,
    );
    return crash === undefined || type.values?.kind !== "record"
      ? []
      : [{ variable, keys: type.keys, isRunning: crash[IS_RUNNING], state }];
  });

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

/** Whether some values of a domain are surely processes of this map. */
export const overlaps = (processes: Processes, domain: Untyped): boolean =>
  ["all", "some"].includes(findOverlap(processes, domain));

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
  return overlaps(processes, domain);
};

/** Whether a parameter is of a kind that sends messages. It may act, even if `running` has no test for it. */
const isSender = (state: Untyped, domain: Untyped): boolean =>
  Object.values<Untyped>(state).some(
    (type) => type?.kind === "network" && Object.values<Untyped>(type.shapes).some(({ from }) => from === domain),
  );

const nameParameter = (name: string): Naming => ({ getId: (args) => args[name], source: "parameter", expression: name });

const nameReceiver = (name: string): Naming => ({
  getId: (args) => args[name].to,
  source: "receiver",
  expression: `${name}.to`,
});

/** In `sentMessages`, `to` is a field like any other, so those messages have no receiver. */
const listReceivedParameters = (action: Untyped): [string, Untyped][] =>
  listMessageParameters(action).filter(([, message]) => message.network.discipline !== "sent");

/** Lists the parameters that could be a process of these maps. */
const listCandidates = ({ params = {} }: Untyped, all: readonly Processes[]): string[] =>
  Object.keys(params).filter((name) => all.some((processes) => mayBeProcess(processes, getDomain(params[name]))));

/** Lists the parameters that could take the step, including processes that never stop. */
const listPossibleActors = (action: Untyped, all: readonly Processes[]): string[] =>
  Object.keys(action.params ?? {}).filter(
    (name) => listCandidates(action, all).includes(name) || isSender(all[0].state, getDomain(action.params[name])),
  );

const isOfEnvironment = ({ environment, clock }: Untyped): boolean => environment === true || clock === true;

/** Returns the `by` that an action stands for, if only one process can be meant. */
const inferBy = (action: Untyped, all: readonly Processes[]): Naming | undefined => {
  const messages = listReceivedParameters(action);
  // A step of the environment may take a message without receiving it.
  if (listCandidates(action, all).length === 0)
    return messages.length === 1 && !isOfEnvironment(action) ? nameReceiver(messages[0][0]) : undefined;
  // It may also name a process that it only befalls, as a partition does.
  const isOwn = !isOfEnvironment(action) || ["timeout", "request"].includes(action.role) || action.evenIfDown === false;
  const [name, ...others] = listPossibleActors(action, all);
  const isOnlyProcess =
    others.length + messages.length === 0 && all.some((one) => overlaps(one, getDomain(action.params[name])));
  return isOwn && isOnlyProcess ? nameParameter(name) : undefined;
};

/**
 * A lost disk and a false suspicion look alike, although only the first can befall a process that is down. More faults can hide
 * no bug, so both may, unless the action has `evenIfDown: false`.
 */
export const needsNoProcess = ({ when, evenIfDown, role, upon, fault, [WRITTEN_UPON]: writtenUpon }: Untyped): boolean =>
  when === false ||
  evenIfDown === true ||
  (upon ?? writtenUpon) !== undefined ||
  fault === "breaks" ||
  role === "recovery" ||
  (role === "fault" && evenIfDown !== false);

/** Whether the author has yet to say which process takes the step. */
export const lacksBy = (action: Untyped, all: readonly Processes[]): boolean => {
  if (needsNoProcess(action) || action.by !== undefined || inferBy(action, all) !== undefined) return false;
  return !isOfEnvironment(action) || listCandidates(action, all).length + listMessageParameters(action).length > 0;
};

/** Creates the one error for all of the named actions, each with the `by` that it could have. */
export const createMissingByError = (
  { name, actions }: Untyped,
  names: readonly string[],
  all: readonly Processes[],
): Error => {
  const lines = names.map((key) => {
    const { params } = actions[key];
    const choices = [
      ...listPossibleActors(actions[key], all).map((one) =>
        getDomain(params[one]).kind === "record" ? `by: ({ ${one} }) => ${one}.theProcess` : `by: "${one}"`,
      ),
      ...listMessageParameters(actions[key]).map(([one]) => `by: ({ ${one} }) => ${one}.to`),
    ];
    return `${key}: ${choices.join(" or ") || "by: () => theProcess"}`;
  });
  return new SpecError(
    [
      `${name}.running needs to know who takes each step. A step that sends a message is the sender's. Add to these actions:`,
      ...lines,
      "or evenIfDown: true, if no process of running takes the step, as with a client's step or a partition",
      'or role: "recovery", if the step starts a process again',
    ].join("\n  "),
  );
};

/** Lists the processes that the arguments of a step name, as a parameter or as the receiver of a message. */
export const listNamedProcesses = (action: Untyped, all: readonly Processes[]): Actor[] =>
  all.flatMap((processes) => {
    const parameters = Object.keys(action.params ?? {}).filter((name) => overlaps(processes, getDomain(action.params[name])));
    // Only a name can be told from the id of another kind of receiver.
    const receivers = listReceivedParameters(action).filter(([, message]) =>
      listReceivedTypes(message).every(
        (type) => processes.keys.kind === "oneOf" || findOverlap(processes, message.network.shapes[type].to) === "all",
      ),
    );
    const namings = [...parameters.map(nameParameter), ...receivers.map(([name]) => nameReceiver(name))];
    return namings.map((naming) => ({ ...naming, processes, mayBeOther: true }));
  });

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

const readBy = (location: string, { by, params = {} }: Untyped): Naming => {
  if (typeof by === "function") return { getId: by, source: "by" };
  const names = Object.keys(params);
  if (names.includes(by)) return { ...nameParameter(by), source: "by" };
  throw new SpecError(`${location}: by: unknown parameter "${String(by)}"; the parameters are ${names.join(", ") || "none"}.`);
};

/** Returns undefined for a step that needs no running process, and for one that `lacksBy`. */
export const findActor = (location: string, action: Untyped, all: readonly Processes[]): Actor | undefined => {
  if (needsNoProcess(action)) return undefined;
  const naming = action.by === undefined ? inferBy(action, all) : readBy(location, action);
  if (naming === undefined) return undefined;
  const found = probeBy(location, action, naming.getId);
  const actors = all.flatMap((processes) => {
    const answers = found.map((one) => findActorOverlap(processes, one, all));
    if (answers.every((overlap) => overlap === "none")) return [];
    const mayBeOther = answers.some((overlap) => overlap !== "all");
    // Names can be told apart while the spec runs, but numbers cannot.
    const isClear = !mayBeOther || (processes.keys.kind === "oneOf" && !answers.includes("unclear"));
    return [{ ...naming, processes, mayBeOther, isClear }];
  });
  if (actors.length <= 1 && actors.every(({ isClear }) => isClear)) return actors[0];
  const variables = actors.map(({ processes }) => processes.variable).join(" or ");
  throw new SpecError(
    `${location}: running cannot tell whether a process of ${variables} takes this step. Let by name a parameter or a field of a message whose domain is the keys of that map, with one action for each kind of process. If none takes it, add evenIfDown: true.`,
  );
};

/** Whether the process with this id is down. Something that is no process of the map never is. */
export const isDown = (
  { processes, mayBeOther }: Pick<Actor, "processes" | "mayBeOther">,
  s: Untyped,
  id: PropertyKey,
): boolean => (!mayBeOther || processes.keys.values.includes(id)) && !processes.isRunning(s[processes.variable][id]);
