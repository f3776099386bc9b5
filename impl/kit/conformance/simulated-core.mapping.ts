// Runs the supervised core of a real node in the simulator.
//
// The simulator and the mappings expect a pure core, but a supervised one edits its state in place,
// reads clocks, and may step its protocol several times for one input. So this wrapper:
//
// - Keeps each node's real core to itself, and returns frozen copies of its state.
// - Gives the nodes a clock that only their timers advance, so a list of steps can be replayed.
// - Returns the effects of each step of the protocol separately. It asks the simulator for the next
//   turn with a `choose` effect that has one possibility.
import type {
  Core,
  Effect,
  Input,
  NodeId,
  Protocol as RuntimeProtocol,
  Step,
} from "../../runtime/core.ts";
import { inPlaceSteps } from "../../runtime/in-place-steps.ts";
import { coreMetadata, createLiveCore, type RuntimeTypes } from "../create-core.ts";
import type { NodeEnvironment } from "../environment.ts";
import type { NodeMemory } from "../node-memory.ts";
import type { Protocol } from "../protocol.ts";
import { MAX_SMALL_RESULT_SIZE } from "../retention.ts";
import type { Schema } from "../schema.ts";
import type { SizeLimits } from "../size-limits.ts";
import { isSupervisorSession } from "../supervisor/session-order.ts";
import { createSupervisedCore } from "../supervisor/supervised-core.ts";
import { deepCopy } from "../values.ts";
import { RefusalMonitor, withNearlyFullAdmit } from "./nearly-full.mapping.ts";

type AnyInput = Input<RuntimeProtocol>;
type Effects = readonly Effect<RuntimeProtocol>[];
type Memory = NodeMemory<unknown>;

/** The limits of the nodes in one run. */
export interface SimulatedLimits extends SizeLimits {
  /** Beyond this many clients, the leader evicts the least recently used. */
  readonly maxSessions: number;
  /** Near this many results of all clients, the leader drops the older ones. */
  readonly maxResults: number;
  /** The size of the applied commands that a node keeps for lagging peers. */
  readonly maxCommandsSize: number;
  /** The nodes' clock runs this much faster than their timers, which shortens its timeouts. */
  readonly clockSpeed: number;
  /** The types of command that `admit` refuses half of the time, as if the state were nearly full. */
  readonly nearlyFullFor?: readonly string[];
}

/** The events inside a node in one step of the simulator. */
export interface SupervisedStep {
  /** The input that the supervisor has passed to the protocol, if any. */
  readonly input: AnyInput | undefined;
  readonly alarms: readonly string[];
}

/** A step is identified by its list of effects. */
const stepsByEffects = new WeakMap<Effects, SupervisedStep>();

export const findSupervisedStep = (effects: Effects): SupervisedStep | undefined =>
  stepsByEffects.get(effects);

/** Creates the core for all nodes of one run. Each state must be stepped at most once. */
export const createSimulatedSupervisedCore = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  limits: SimulatedLimits,
): Core<RuntimeTypes<W, S>> => {
  const time = { elapsedMs: 0 };
  let idCount = 0;
  const readClock = (): number => limits.clockSpeed * time.elapsedMs;
  const environment: NodeEnvironment = {
    clock: { monotonicMs: readClock, wallMs: readClock },
    createId: () => `${++idCount}`,
    sizes: limits,
    retention: {
      commands: limits.maxCommandsSize,
      results: limits.maxResults * MAX_SMALL_RESULT_SIZE,
      sessions: Number.MAX_SAFE_INTEGER,
    },
  };
  const nodes = new Map<NodeId, SupervisedProcess>();
  const { nearlyFullFor, maxSessions } = limits;
  const refusals = new RefusalMonitor();
  const limited = nearlyFullFor ? withNearlyFullAdmit(protocol, nearlyFullFor, refusals) : protocol;
  const { stopping, replacing, standing } = coreMetadata(protocol);
  const core: Core<RuntimeProtocol> = {
    name: protocol.name,
    version: protocol.version,
    ...(stopping && { stopping }),
    ...(replacing && { replacing }),
    ...(standing && { standing }),
    boot: (config, self, { lsn, records }) => {
      const node = new SupervisedProcess(
        limited as never,
        environment,
        maxSessions,
        time,
        refusals,
      );
      nodes.set(self, node);
      return node.boot(config, self, { lsn, records: deepCopy(records) });
    },
    step: (state, input) => (nodes.get((state as Memory).self) as SupervisedProcess).step(input),
  };
  inPlaceSteps.set(core.step, (state, input) => {
    (nodes.get((state as Memory).self) as SupervisedProcess).copiesStates = false;
    return core.step(state, input);
  });
  return core as unknown as Core<RuntimeTypes<W, S>>;
};

/** One step of the protocol. `state` is a copy of the node's memory after it. */
interface ProtocolStep {
  readonly input: AnyInput | undefined;
  readonly effects: Effects;
  state?: Memory;
}

const NEXT_TURN: Effect<RuntimeProtocol> = { kind: "choose", label: "supervisor", of: 1 };

/** A node from one start to its crash. */
class SupervisedProcess {
  copiesStates = true;
  readonly #core: Core<RuntimeProtocol>;
  /** The time of the whole cluster. */
  readonly #time: { elapsedMs: number };
  /** The earliest time at which each timer can fire. */
  readonly #deadlines = new Map<string, number>();
  readonly #alarms: string[] = [];
  readonly #protocol: Protocol<Schema, unknown>;
  readonly #refusals: RefusalMonitor;
  #memory: Memory | undefined;
  #lastCopy: Memory | undefined;
  /** The protocol's steps within the supervisor's current step. */
  #protocolSteps: ProtocolStep[] = [];
  /** The steps that the simulator has yet to see. */
  readonly #turns: Step<RuntimeProtocol>[] = [];

  constructor(
    protocol: Protocol<Schema, unknown>,
    environment: NodeEnvironment,
    maxSessions: number,
    time: { elapsedMs: number },
    refusals: RefusalMonitor,
  ) {
    this.#time = time;
    this.#protocol = protocol;
    this.#refusals = refusals;
    const report = (level: string, text: string): void => {
      if (level === "alarm") this.#alarms.push(text);
    };
    this.#core = createSupervisedCore(
      protocol,
      // As in start.ts, on a disk that always has room.
      {
        gathers: true,
        slackBytes: environment.sizes.slackBytes,
        requireSpace: () => {},
        environment,
      },
      { report, maxSessions },
      (inner, options) => this.#recordSteps(createLiveCore(inner, options)),
    ).core as Core<RuntimeProtocol>;
  }

  boot(...args: Parameters<Core<RuntimeProtocol>["boot"]>): Step<RuntimeProtocol> {
    return this.#splitIntoTurns(this.#core.boot(...args).effects);
  }

  step(input: AnyInput): Step<RuntimeProtocol> {
    if (input.kind === "choice") return this.#turns.shift() as Step<RuntimeProtocol>;
    if (input.kind === "timer")
      this.#time.elapsedMs = Math.max(this.#time.elapsedMs, this.#deadlines.get(input.timer) ?? 0);
    if (input.kind === "request") this.#refusals.recordRequest(input);
    // A real node shares no object with the network, and may edit or keep what it gets.
    const { effects } = this.#core.step(this.#memory, deepCopy(input));
    const views = this.#protocol.replicas?.(this.#memory?.state) ?? [];
    this.#alarms.push(...this.#refusals.listViolations(views));
    return this.#splitIntoTurns(effects.map((effect) => this.#refusals.recordEffect(effect)));
  }

  #recordSteps<P extends RuntimeProtocol>(core: Core<P>): Core<P> {
    return {
      ...core,
      boot: (config, self, disk) => {
        const booted = core.boot(config, self, disk);
        this.#memory = booted.state as Memory;
        this.#protocolSteps.push({ input: undefined, effects: booted.effects });
        return booted;
      },
      step: (state, input) => {
        const previous = this.#protocolSteps.at(-1);
        if (previous !== undefined) previous.state = this.#copyMemory();
        const recorded = input.kind === "request" ? deepCopy(input) : input;
        const taken = core.step(state, input);
        this.#protocolSteps.push({ input: recorded, effects: taken.effects });
        return taken;
      },
    };
  }

  /** Cuts the supervisor's effects after the last one of each protocol step, and returns the first turn. */
  #splitIntoTurns(all: Effects): Step<RuntimeProtocol> {
    const steps = this.#protocolSteps.splice(0);
    if (steps.length === 0) steps.push({ input: undefined, effects: [] });
    let start = 0;
    for (const [i, { input, effects: own, state = this.#copyMemory() }] of steps.entries()) {
      const isLast = i === steps.length - 1;
      const end = isLast
        ? all.length
        : Math.max(start, all.findLastIndex((effect) => own.includes(effect)) + 1);
      const effects = deepCopy(all.slice(start, end).filter((effect) => !isOwnReply(effect)));
      if (!isLast) effects.push(NEXT_TURN);
      stepsByEffects.set(effects, { input, alarms: this.#alarms.splice(0) });
      this.#turns.push({ state, effects });
      start = end;
    }
    for (const effect of all)
      if (effect.kind === "setTimer")
        this.#deadlines.set(effect.timer, this.#time.elapsedMs + effect.milliseconds[0]);
    return this.#turns.shift() as Step<RuntimeProtocol>;
  }

  #copyMemory(): Memory {
    if (!this.copiesStates) return this.#memory as Memory;
    // A checkpoint in progress holds iterators, which cannot be copied.
    const memory = { ...this.#memory, streaming: undefined };
    return (this.#lastCopy = copyChanges(memory, this.#lastCopy) as Memory);
  }
}

/** A server drops these, because no client waits for them. */
const isOwnReply = (effect: Effect<RuntimeProtocol>): boolean =>
  effect.kind === "reply" && isSupervisorSession(effect.session);

type Container = Record<string, unknown>;

const isContainer = (value: unknown): value is Container =>
  typeof value === "object" && value !== null;

/** Returns a frozen copy of `value`. What has not changed is shared with `earlier`. */
export const copyChanges = (value: unknown, earlier: unknown): unknown => {
  if (value === earlier || !isContainer(value) || Object.isFrozen(value)) return value;
  return Array.isArray(value)
    ? copyChangedItems(value, Array.isArray(earlier) ? earlier : undefined)
    : copyChangedFields(
        value,
        isContainer(earlier) && !Array.isArray(earlier) ? earlier : undefined,
      );
};

const copyChangedItems = (items: unknown[], old: unknown[] | undefined): unknown => {
  let copy = old?.length === items.length ? undefined : items.slice();
  for (let i = 0; i < items.length; i++) {
    const item = copyChanges(items[i], old?.[i]);
    if (copy === undefined && item === old?.[i]) continue;
    copy ??= [...(old as unknown[])];
    copy[i] = item;
  }
  return copy === undefined ? old : Object.freeze(copy);
};

const copyChangedFields = (fields: Container, old: Container | undefined): unknown => {
  const names = Object.keys(fields);
  // Listing the keys of `old` would turn each number among them into a string.
  let copy: Container | undefined =
    old && Object.values(old).length === names.length ? undefined : {};
  for (let i = 0; i < names.length; i++) {
    const before = old?.[names[i]];
    const field = copyChanges(fields[names[i]], before);
    if (copy === undefined) {
      if (field === before && (before !== undefined || names[i] in (old as Container))) continue;
      copy = {};
      for (let k = 0; k < i; k++) copy[names[k]] = old?.[names[k]];
    }
    copy[names[i]] = field;
  }
  return copy === undefined ? old : Object.freeze(copy);
};
