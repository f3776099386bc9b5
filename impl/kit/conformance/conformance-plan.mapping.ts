// Describes how an implementation is compared with its spec in long random runs. `quorate conform
// --simulate` and `runPlan` carry such a plan out.

import type {
  AnySpec,
  IncrementalMapping,
  Instance,
  Mapping,
  Read,
} from "../../../specs/language/index.ts";
import type { Cluster, ClusterEvent } from "../../runtime/cluster.ts";
import type { NodeId, Protocol as RuntimeProtocol } from "../../runtime/core.ts";
import type { Calm } from "../../runtime/simulator/calm.ts";
import type { Faults } from "../../runtime/simulator/faults.ts";
import type { LastingFaults } from "../../runtime/simulator/lasting-faults.ts";
import type { RunProfile } from "../../runtime/simulator/profile.ts";
import type { RealClients } from "../../runtime/simulator/simulate.ts";
import type {
  Failures,
  Observer,
  Simulation,
  Tolerance,
} from "../../runtime/simulator/simulation.ts";
import type { Chooser } from "../../runtime/simulator/tape.ts";
import { resolveConfig } from "../config.ts";
import { type CoreOptions, createPureCore, type RuntimeTypes } from "../create-core.ts";
import type { Protocol } from "../protocol.ts";
import type { Schema, Union } from "../schema.ts";
import { adaptCalm } from "./calm.mapping.ts";
import { validateLastingFaults } from "./lasting-faults.mapping.ts";
import type { KitState, SetupViewInput, SpecForm, TableView } from "./view.mapping.ts";

/** The random runs in which an implementation is compared with its spec. */
export interface ConformancePlan {
  /** The name of the implementation. */
  readonly name: string;
  /** Builds each kind of run for a number of nodes. Successive runs take them in turn. */
  readonly setups: Readonly<Record<string, (nodes: number) => ConformanceSetup>>;
  /** The smallest cluster that the protocol accepts (default: 1). */
  readonly minNodes?: number;
  /**
   * Makes every second round of the setups a round of swarm runs. Each has its own mix of faults,
   * some of which strike the busiest node. A fault whose rate is 0 stays disabled. It also gives
   * every run a `RunProfile`, with bursts and long outages (default: false).
   */
  readonly swarm?: boolean;
  /**
   * Ends each run with storms and freezes, in which just enough nodes must make progress while the
   * others stay dead, cut off or on a stalled disk. Your own plan has them only if it says so.
   * A built-in plan has them, also for a changed protocol. To test less, write
   * `{ ...createRaftPlan(changed), freezes: false }`.
   */
  readonly freezes?: boolean;
  /** Says what these runs do not check. Reports repeat it. */
  readonly notChecked?: string;
}

/** Checks a rule that the spec does not state. A method that returns a message fails the run. */
export interface RunCheck<P extends RuntimeProtocol> extends Observer<P> {
  /** Is called at the end of a run that has passed so far. */
  end?(): string | undefined;
  /** Returns further lines for the report of a run that made no progress. */
  explainStall?(): readonly string[];
}

/**
 * One kind of run: a cluster with its workload and faults, and how it is compared with a spec. It
 * has either a `view` or a `mapping`.
 */
export interface ConformanceSetup<
  P extends RuntimeProtocol = RuntimeProtocol,
  D extends AnySpec = AnySpec,
> {
  /** The spec, with constants that are large enough for a whole run. */
  readonly instance: Instance<D>;
  /**
   * Creates the simulation for one run. A swarm run passes `draw`, to vary the settings. If the plan
   * has `swarm`, each run passes its `profile`. The result may have a `check` for this run.
   */
  readonly simulation: (
    draw?: Chooser,
    profile?: RunProfile,
  ) => Omit<Simulation<P>, "observe"> & { readonly check?: RunCheck<NoInfer<P>> };
  /**
   * Runs real, asynchronous client code beside the simulation's workload. If it rejects, the run
   * diverges. Such a run is not shrunk.
   */
  readonly clients?: RealClients<NoInfer<P>>;
  /**
   * Replays each checkpoint as soon as it is complete. The run diverges unless that restores the
   * node's durable state.
   */
  readonly checkpoints?: {
    /** The kit protocol that the nodes run. */
    readonly protocol: Pick<Protocol<Schema, unknown>, "name" | "schema">;
    /** Returns what a restart must keep, as plain data. Null and empty parts count as missing. */
    getDurableState(state: KitState<NoInfer<P>>): object;
  };
  /** Whether the limits from `defineLimit` keep their usual values in every run (default: false). */
  readonly keepsLimits?: boolean;
  /** With `view`: the kit protocol that the nodes run, which says what their disks mean. */
  readonly protocol?: Pick<Protocol<Schema, unknown>, "name" | "schema">;
  /** With `view`: the names that stand for each kind of id in order, as in `{ node: ["a", "b"] }`. */
  readonly names?: Readonly<Record<string, readonly string[]>>;
  /** Gives the spec's state from the nodes' disks, memory and replies, as in a table. */
  view?(cluster: SetupViewInput<NoInfer<P>>): NoInfer<TableView<D["state"]>>;
  /**
   * With `view`: follows the nodes' messages in the spec's own handlers. It gives the spec's form of
   * a message: `(m) => m` if the two agree, a list for a batch, or undefined for one that the spec
   * leaves out. A spec with a network needs it.
   */
  message?(
    message: NoInfer<P>["message"] & { readonly from: NodeId; readonly to: NodeId },
  ): SpecForm | readonly SpecForm[] | undefined;
  /**
   * With `message`: says that the simulation's `check` demands that each message is handled once and
   * in order. A pass then does not list repeated or reordered messages as `assumed`.
   */
  readonly checksDelivery?: boolean;
  /**
   * Replaces `view` if you need to name the steps yourself. It creates the mapping for one run and
   * one subject. Without `subjects`, the subject is "".
   */
  readonly mapping?: (
    subject: string,
  ) =>
    | Mapping<NoInfer<D>, Cluster<NoInfer<P>>, ClusterEvent<NoInfer<P>>>
    | IncrementalMapping<NoInfer<D>, Cluster<NoInfer<P>>, ClusterEvent<NoInfer<P>>>;
  /**
   * With `mapping`, for a spec of one key or one transaction: lists those that a step mentions. Each
   * is compared with its own copy of the spec, in every step from its first mention on.
   */
  readonly subjects?: (
    step: ClusterEvent<NoInfer<P>>,
    before: Cluster<NoInfer<P>>,
    after: Cluster<NoInfer<P>>,
  ) => Iterable<string>;
  /**
   * With `mapping`: checks the spec's invariants after every step (default: false). If that is too
   * slow, an incremental mapping can have them checked at intervals and at the end of the run.
   * With `view` they are always checked.
   */
  readonly invariants?:
    | boolean
    | {
        /** The number of steps between two checks. */
        readonly every: number;
        /**
         * Returns an instance whose constants just cover this state. Its invariants are evaluated
         * instead, so that they do not range over terms or slots that the run has not reached.
         */
        fit?(state: Read<NoInfer<D>["state"]>): Instance<NoInfer<D>>;
      };
}

/** The state of a simulated cluster of a kit protocol: `ClusterOf<typeof vote>`. */
export type ClusterOf<K> =
  K extends Protocol<infer W extends Schema, infer S> ? Cluster<RuntimeTypes<W, S>> : never;

/** Checks the types of a setup. */
export const defineSetup = <P extends RuntimeProtocol, D extends AnySpec>(
  setup: ConformanceSetup<P, D>,
): ConformanceSetup => setup as unknown as ConformanceSetup;

/** The name of the setup that `defineDefaultsSetup` creates. */
export const DEFAULTS_SETUP = "all default settings";

/**
 * Creates a setup whose runs lower no limit and draw no setting. `build` should pass no options to
 * the protocol. Spread the result into a plan's `setups`. Of every 23 runs, one then takes this
 * setup, and three take sizes from 2 to 5, which all setups must accept from `minNodes` up.
 * `timeoutMs` replaces the clients' timeout, since default timers are often slow.
 */
export const defineDefaultsSetup = (
  build: (nodes: number) => ConformanceSetup,
  { timeoutMs }: { readonly timeoutMs?: number } = {},
): ConformancePlan["setups"] => ({
  [DEFAULTS_SETUP]: (nodes) => {
    const setup = build(nodes);
    const simulation: ConformanceSetup["simulation"] = (_, profile) => {
      const run = setup.simulation(undefined, profile && { ...profile, drawLimits: () => ({}) });
      const patience = timeoutMs ?? run.workload.patience;
      return { ...run, workload: { ...run.workload, patience } };
    };
    return { ...setup, simulation, keepsLimits: true };
  },
});

const MAX_NODES = 26;

/** Returns the names "a", "b" and so on for a cluster of this size. */
export const nameNodes = (count: number): NodeId[] => {
  if (!Number.isInteger(count) || count < 1 || count > MAX_NODES)
    throw new RangeError(`A simulated cluster has 1 to ${MAX_NODES} nodes, not ${count}.`);
  return Array.from({ length: count }, (_, i) => String.fromCharCode("a".charCodeAt(0) + i));
};

/** Returns the `names` of a mapping in which the spec's ids stand for the nodes in order. */
export const nameIds = (prefix: string, nodes: readonly NodeId[]): Record<string, NodeId> =>
  Object.fromEntries(nodes.map((node, i) => [`${prefix}${i + 1}`, node]));

/** The options of `kitSimulation`. */
export interface KitSimulationOptions<W extends Schema, S = unknown> {
  /** The names of the nodes. */
  readonly nodes: readonly NodeId[];
  /** The protocol's options. Give `nodes` here too if only some are members at the start. */
  readonly config?: object;
  /** Returns the next command. `count` is the number of commands so far in the run. */
  readonly next: (draw: Chooser, count: number) => Union<W["commands"]>;
  /** Returns the node that must receive a command. By default a random node does. */
  readonly to?: (command: Union<W["commands"]>, draw: Chooser) => NodeId;
  /** Overrides the default fault rates. */
  readonly faults?: Partial<Faults>;
  /** Virtual seconds with faults (default: 10). */
  readonly seconds?: number;
  /** The number of clients (default: 4). */
  readonly clients?: number;
  /** The maximum number of requests of each client (default: no limit). */
  readonly requests?: number;
  /** How the nodes run. By default they write a checkpoint after few records. */
  readonly core?: CoreOptions;
  /**
   * Describes what the cluster has yet to achieve after the faults, or returns undefined if nothing.
   * It is given the state of each node that is up.
   */
  readonly unsettled?: (states: Readonly<Record<NodeId, S>>) => string | undefined;
  /** The replies that do not count as progress after the faults. */
  readonly failures?: Failures<Union<W["commands"]>>;
  /** How many nodes may crash for good at the end, while the others must go on (default: 0). */
  readonly toleratedCrashes?: number;
  /**
   * Replaces `toleratedCrashes` where it matters which nodes are down, or when. `allows` is given
   * the states of the other nodes.
   */
  readonly tolerance?: Tolerance<Readonly<Record<NodeId, S>>> | undefined;
  /** Like `unsettled`, for what must finish while one node is down although no crash is tolerated. */
  readonly unsettledWhileDown?: (states: Readonly<Record<NodeId, S>>) => string | undefined;
  /** Adjusts the plan's `freezes`. `canRecover` is given the states of the other nodes. */
  readonly lastingFaults?: LastingFaults<Readonly<Record<NodeId, S>>>;
  /**
   * Demands that requests succeed at their first try where no fault can be blamed: in further runs
   * without faults, and one at a time in a settled cluster. An object declares the exceptions.
   */
  readonly calm?: boolean | Calm<RuntimeTypes<W, S>, S>;
  /** The run's profile, which may make the nodes write checkpoints early, and over many steps. */
  readonly profile?: RunProfile | undefined;
}

const DEFAULT_FAULTS: Partial<Faults> = {
  loss: 0.2,
  duplication: 0.2,
  delay: 0.2,
  latency: 30,
  crashes: 3,
  partitions: 2,
};

/** Builds one run of a kit protocol: clients that keep asking, under every kind of fault. */
export const kitSimulation = <W extends Schema, S>(
  protocol: Protocol<W, S>,
  options: KitSimulationOptions<W, NoInfer<S>>,
): Omit<Simulation<RuntimeTypes<W, S>>, "observe"> => {
  const {
    nodes,
    next,
    to,
    seconds = 10,
    clients = 4,
    unsettled,
    unsettledWhileDown,
    profile,
    failures,
    toleratedCrashes,
    tolerance,
    lastingFaults,
    calm,
  } = options;
  if (lastingFaults) validateLastingFaults(lastingFaults);
  const config = resolveConfig(protocol, { nodes, ...options.config });
  let count = 0;
  return {
    core: createPureCore(protocol, {
      slack: 20,
      ...options.core,
      ...profile?.drawLimits({ slack: 0, partsPerStep: 1 }),
    }),
    nodes: Object.fromEntries(nodes.map((node) => [node, config])),
    workload: {
      clients,
      requests: options.requests ?? Number.MAX_SAFE_INTEGER,
      patience: 600,
      think: 100,
      impatient: "gives up",
      ...(failures && { failures }),
      next: (draw) => {
        const command = next(draw, count++);
        return { to: to?.(command, draw) ?? nodes[draw.choose(nodes.length)], command };
      },
    },
    faults: { ...DEFAULT_FAULTS, ...options.faults },
    faulty: seconds * 1_000,
    ...(unsettled && { unsettled: (cluster) => unsettled(getRunningStates(cluster)) }),
    ...(unsettledWhileDown && {
      unsettledWhileDown: (cluster) => unsettledWhileDown(getRunningStates(cluster)),
    }),
    ...(toleratedCrashes !== undefined && { toleratedCrashes }),
    ...(lastingFaults && {
      lastingFaults: {
        ...lastingFaults,
        canRecover: (faulty, cluster) =>
          lastingFaults.canRecover?.(faulty, getRunningStates(cluster, faulty)) ?? true,
      },
    }),
    ...(calm && { calm: adaptCalm(protocol, calm === true ? {} : calm) }),
    ...(tolerance && {
      tolerance: {
        ...tolerance,
        allows: (down, cluster) => tolerance.allows(down, getRunningStates(cluster, down)),
      },
    }),
  };
};

const getRunningStates = <W extends Schema, S>(
  { nodes }: Cluster<RuntimeTypes<W, S>>,
  except: readonly NodeId[] = [],
): Record<NodeId, S> =>
  Object.fromEntries(
    Object.entries(nodes).flatMap(([node, { core }]) =>
      core && !except.includes(node) ? [[node, core.state]] : [],
    ),
  );
