// Checks that the nodes make progress once the faults have ended: in `nodes.eventually`, and for the
// design's goals after the scenario has returned. With neither, it checks where the nodes have stopped.

import { formatCount } from "../../report/text-layout.ts";
import type { ScheduleStep, SourceLocation } from "../result.ts";
import { describeValue } from "../run/describe-value.ts";
import { formatTime } from "../run/pauses.ts";
import type { Simulation } from "../run/simulation.ts";
import type { World } from "../world.ts";
import { awaitGoals } from "./await-goals.ts";
import type { DesignLink } from "./design-link.ts";
import type { NodeConnections } from "./node-connections.ts";

/** The condition of `nodes.eventually` must hold through this last part of its time. */
const STABLE_SHARE = 0.25;

const MAX_SHOWN_WAIT_STEPS = 60;

const EARLY_END_ADVICE =
  "If the scenario stops short of this goal on purpose, list the goals to check in design.goals.";

export class NodeProgress {
  /** The latest call of `eventually`, which the scenario may not have awaited. */
  #pending: Promise<void> | undefined;

  constructor(
    private readonly world: World,
    private readonly simulation: Simulation,
    private readonly names: readonly string[],
    private readonly group: {
      readonly link: DesignLink | undefined;
      readonly connections: NodeConnections;
    },
  ) {
    const { link } = group;
    if (link?.hasGoals) simulation.epilogue = () => this.#checkGoals(link);
    else if (link !== undefined) simulation.finalChecks.push(() => this.#checkEnd(link));
  }

  eventually(name: string, holds: () => boolean, ms: number): Promise<void> {
    const { world, simulation } = this;
    if (typeof name !== "string" || typeof holds !== "function" || !(ms >= 0))
      simulation.rejectUsage("nodes.eventually needs a name, a function and a duration in ms.");
    const at = simulation.locate();
    this.#endFaults();
    simulation.coverage.nodes!.hasCheckedProgress = true;
    const stableFromMs = Math.round(ms * (1 - STABLE_SHARE));
    const stopWatching = this.#watchForLapses(holds, stableFromMs);
    this.#pending = world.settled(ms).then(() => {
      const lapseMs = stopWatching();
      const value: unknown = holds();
      // Nodes without timers will do nothing more, so what holds now holds for ever.
      const isFinal = [...simulation.actors.values()].every(({ timers }) => timers.length === 0);
      if (typeof value !== "boolean") {
        const found = value instanceof Promise ? "a promise" : describeValue(value);
        const message = `nodes.eventually: ${name} must return true or false, but it returned ${found}.`;
        simulation.fail({ kind: "invalid", message }, at);
      } else if (!value) {
        this.#reportStall(name, `stalled: ${name} is false ${ms} ms after the faults end`, [], at);
      } else if (lapseMs !== undefined && !isFinal) {
        const headline = `unstable: ${name} is false until ${lapseMs} ms after the faults end, but must hold from ${stableFromMs} to ${ms} ms`;
        this.#reportStall(name, headline, ["If it only needs more time, raise ms."], at);
      }
    });
    return this.#pending;
  }

  /**
   * Evaluates `holds` whenever time passes, from `fromMs` on. A state that lasts no time, such as one
   * with a heartbeat in flight, does not count. The result ends that, and says when it was last false.
   */
  #watchForLapses(holds: () => boolean, fromMs: number): () => number | undefined {
    const { simulation } = this;
    const { clock, test } = simulation;
    const startMs = clock.nowMs;
    let isWatching = true;
    let lapseMs: number | undefined;
    const evaluate = (): void => {
      try {
        if (holds() === true) return;
      } catch {
        // It may read a node that is still restarting.
      }
      lapseMs = clock.nowMs - startMs;
    };
    clock.onMove(() => {
      if (isWatching && clock.nowMs - startMs > fromMs) simulation.runIn(test.context, evaluate);
    });
    return () => {
      isWatching = false;
      return lapseMs;
    };
  }

  async #checkGoals(link: DesignLink): Promise<void> {
    const { world, simulation } = this;
    const { clock } = simulation;
    if (this.#pending !== undefined) await this.#pending;
    else {
      // A `world.settled` that was not awaited has its own error.
      if (simulation.onSettled !== undefined) return;
      // The scenario may have returned at once, and left the nodes to run.
      if (clock.horizonMs > clock.nowMs) await world.settled(clock.horizonMs - clock.nowMs);
      this.#endFaults();
    }
    const firstStep = simulation.step;
    simulation.choicesBeforeWait = simulation.path.choices.length;
    const stall = await awaitGoals(world, simulation, link);
    if (stall === undefined) link.noteGoalsMet();
    else {
      link.checkEndOfRun();
      this.#foldWait(firstStep);
      this.#reportStall(stall.goal.name, link.rename(stall.headline), [EARLY_END_ADVICE]);
    }
  }

  /**
   * A design need not ever reach `terminal`, so the nodes get no more time for that. But if they will
   * never do anything again, they have stopped where the design would go on.
   */
  #checkEnd(link: DesignLink): void {
    const { simulation } = this;
    const { connections } = this.group;
    const isQuiet =
      simulation.messages.length === 0 &&
      [...simulation.actors.values()].every(({ timers }) => timers.length === 0);
    const isAnyDown = this.names.some((node) => simulation.getActor(node).isDead);
    if (this.#pending !== undefined || !isQuiet || isAnyDown) return;
    const end = link.findUnmetEnd();
    if (end === undefined) return;
    if (connections.describeAbandoned().length === 0 && !link.owesStep()) return;
    link.noteEndOfFaults();
    const headline = `stalled: the design's ${end} is false, and the nodes have nothing left to do`;
    this.#reportStall(end, headline, [
      "If the scenario stops short of that on purpose, add goals: [] to design.",
    ]);
  }

  /** A wait for a goal can have thousands of steps, which are idle timers or the same round again. */
  #foldWait(firstStep: number): void {
    const { trace, clock } = this.simulation;
    if (trace === undefined) return;
    const shown = trace.steps.slice(firstStep, firstStep + MAX_SHOWN_WAIT_STEPS);
    const isActive = ({ notes, message }: ScheduleStep) =>
      notes.length > 0 || message !== undefined;
    const folded = trace.truncate(firstStep + Math.max(0, shown.findLastIndex(isActive)) + 1);
    if (folded.length === 0) return;
    const kind = folded.some(isActive) ? "" : ", in which no node does anything";
    this.simulation.addNote(
      `and ${formatCount(folded.length, "more step")} until ${formatTime(clock.nowMs)}${kind}`,
    );
  }

  #endFaults(): void {
    const { simulation } = this;
    simulation.faultsEndStep ??= simulation.step;
    simulation.isolated.clear();
    simulation.addNote("the faults end");
    this.group.connections.noteEndOfFaults();
    this.group.link?.noteEndOfFaults();
  }

  #reportStall(property: string, headline: string, advice: string[], at?: SourceLocation): void {
    const { simulation } = this;
    const { link, connections } = this.group;
    // A stall that comes from messages in the wrong order is better reported as that.
    link?.checkOrder();
    const down = this.names.filter((node) => simulation.getActor(node).isDead);
    const causes = [
      ...down.map((node) => `${node} stays down`),
      ...connections.describeAbandoned(),
      ...(link?.explainStall() ?? []),
      ...connections.describeStaleWrite(),
    ];
    const message = [headline, ...causes, ...advice].join("\n");
    simulation.fail({ kind: "violated", property, message }, at);
  }
}
