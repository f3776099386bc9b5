// The simulator makes one random run of a cluster, and records its choices on a tape for replay.
// The explorer (createSystem) lists all possible steps instead.
//
// In the sample protocol `tally`, primary p numbers each request, and replies once it and backup b
// have the number on disk. `tallySimulation` takes the name of a bug to seed. A `scripted` node
// maps each input, such as "do it", to fixed effects.
import { describe, expect, test } from "vitest";
import type { Cluster, ClusterEvent } from "../../../../impl/runtime/cluster.ts";
import { canonicalText } from "../../../../impl/runtime/plain-data.ts";
import { shrink } from "../../../../impl/runtime/simulator/shrink.ts";
import { simulate } from "../../../../impl/runtime/simulator/simulate.ts";
import type { Simulation } from "../../../../impl/runtime/simulator/simulation.ts";
import { createSystem } from "../../../../impl/runtime/system/system.ts";
import { append, reply, type Script, type Scripted, scripted, send } from "../scripted-core.ts";
import { findLostNumber, type Tally } from "../tally.ts";
import { recordRun, tallySimulation, transcript } from "./tally-simulation.ts";

const seeds = (count: number) => Array.from({ length: count }, (_, seed) => seed);

describe("determinism", () => {
  const first = recordRun(tallySimulation(), { seed: 5 });

  test("the same seed gives the same run, and another seed a different one", () => {
    expect(first.steps.length).toBeGreaterThan(50);
    const second = recordRun(tallySimulation(), { seed: 5 });
    expect(transcript(second.steps)).toEqual(transcript(first.steps));
    expect(second.outcome).toEqual(first.outcome);
    expect(transcript(recordRun(tallySimulation(), { seed: 6 }).steps)).not.toEqual(
      transcript(first.steps),
    );
  });

  test("replaying a run's tape reproduces the run", () => {
    const replayed = recordRun(tallySimulation(), { tape: first.outcome.tape });
    expect(transcript(replayed.steps)).toEqual(transcript(first.steps));
    expect(replayed.outcome).toEqual(first.outcome);
  });

  test("an observer or the checked driver does not change the run", () => {
    const { observe: _, ...unobserved } = tallySimulation();
    expect(simulate(unobserved, { seed: 5 })).toEqual(first.outcome);
    expect(simulate({ ...unobserved, checked: true }, { seed: 5 })).toEqual(first.outcome);
  });

  test("an empty tape is a run without faults, in which each client is answered once", () => {
    const { outcome } = recordRun(tallySimulation(), { tape: [] });
    expect(outcome.failure).toBeUndefined();
    expect(outcome.statistics).toMatchObject({ asked: 3, answered: 3 });
    expect(Object.values(outcome.statistics.faults)).toEqual(
      Object.values(outcome.statistics.faults).map(() => 0),
    );
  });
});

describe("the simulator agrees with the explorer", () => {
  /** Converts a simulator state to an explorer state that allows one more fault of each kind. */
  const toExplorerState = (
    { nodes, network, requests, replies }: Cluster<Tally>,
    requestsLeft: number,
  ) => {
    const sorted = <T>(bag: readonly T[]) =>
      [...bag].sort((a, b) => (canonicalText(a) < canonicalText(b) ? -1 : 1));
    const left = { requests: [requestsLeft], crashes: 1, losses: 1, duplicates: 1, timers: 1 };
    return {
      nodes,
      network: sorted(network),
      requests: sorted(requests),
      replies: sorted(replies),
      left,
    };
  };
  const explorer = ({ nodes, core }: Simulation<Tally>, step: ClusterEvent<Tally>) => {
    const requests = step.action === "request" ? [{ ...step.args, to: step.args.node }] : [];
    return createSystem({ core, nodes, requests, keepsDiscarded: true });
  };

  test.each(seeds(8))(
    "seed %i: each step is one of the explorer's, and leads to the same state",
    (seed) => {
      const simulation = tallySimulation();
      const { steps } = recordRun(simulation, { seed });
      const [explorerStart] = explorer(simulation, steps[0]).initial();
      expect(toExplorerState(steps[0].before, 0).nodes).toEqual(explorerStart.nodes);

      for (const step of steps) {
        const { successors } = explorer(simulation, step);
        const before = toExplorerState(step.before, step.action === "request" ? 1 : 0);

        // Unlike the simulator, the explorer never resends a request that was answered.
        const isAnswered =
          step.action === "request" &&
          step.before.replies.some(
            ({ session, seq }) => session === step.args.session && seq === step.args.seq,
          );
        if (isAnswered) continue;
        const found = [...successors(before)].find(
          ({ action, args }) =>
            action === step.action && canonicalText(args) === canonicalText(step.args),
        );
        if (found === undefined)
          throw new Error(
            `no step ${step.action} ${canonicalText(step.args)} from ${canonicalText(before)}`,
          );

        // Compare everything but `left`, the explorer's remaining budget of faults.
        const { left: _, ...after } = found.state;
        const { left: __, ...observed } = toExplorerState(step.after, 0);
        expect(observed).toEqual(after);
        expect(step.effects).toEqual(found.effects);
      }
    },
  );

  test("each observed step starts in the previous step's state, and states are never mutated", () => {
    const texts: string[] = [];
    const { steps } = recordRun(
      {
        ...tallySimulation(),
        observe: () => ({ step: ({ after }) => void texts.push(canonicalText(after)) }),
      },
      { seed: 3 },
    );
    expect(steps.map(({ after }) => canonicalText(after))).toEqual(texts);
    for (let i = 1; i < steps.length; i++) expect(steps[i].before).toBe(steps[i - 1].after);
  });
});

describe("after the faults end", () => {
  test("a protocol that never retries fails with the requests that are stuck", () => {
    const failures = seeds(30).map(
      (seed) => simulate(tallySimulation("primary never asks again"), { seed }).failure,
    );
    const stuck = failures.filter((failure) => failure?.kind === "no progress");
    expect(stuck.length).toBeGreaterThan(5);
    expect(stuck[0]?.what).toMatch(
      /^The cluster made no progress within 60000 virtual milliseconds after the faults ended: session "c\d" is waiting for the reply to request \d+, last sent to p/,
    );
    expect(stuck[0]?.stuck?.length).toBeGreaterThan(0);
  });

  test("the run fails if `unsettled` keeps reporting a reason", () => {
    const unsettled = () => "peace";
    const { failure } = simulate({ ...tallySimulation(), unsettled }, { seed: 1 });
    expect(failure).toMatchObject({ kind: "no progress", stuck: ["peace"] });

    // A reason that goes away in time is not a failure.
    const isQuiet = ({ network }: Cluster<Tally>) =>
      network.length > 0 ? "messages are under way" : undefined;
    expect(
      simulate({ ...tallySimulation(), unsettled: isQuiet }, { seed: 1 }).failure,
    ).toBeUndefined();
  });

  test("clients that gave up succeed in new sessions", () => {
    const { workload, ...rest } = tallySimulation();
    const run = { ...rest, workload: { ...workload, impatient: "gives up" as const } };
    const sessions = new Set<string>();
    const observe = () => ({
      step: ({ after }: { after: Cluster<Tally> }) => {
        for (const { session } of after.requests) sessions.add(session);
        return findLostNumber(after);
      },
    });
    for (const seed of seeds(20))
      expect(simulate({ ...run, observe }, { seed }).failure).toBeUndefined();

    // A session that replaces an abandoned one has a dot in its name.
    expect([...sessions].some((session) => session.includes("."))).toBe(true);
  });
});

describe("failures", () => {
  const run = tallySimulation("backup answers before its disk");

  test("a seeded bug is found, and its run shrinks to a single crash", () => {
    const found = seeds(60)
      .map((seed) => simulate(run, { seed }))
      .filter(({ failure }) => failure !== undefined);
    expect(found.length).toBeGreaterThan(2);
    expect(found.every(({ failure }) => failure?.kind === "observed")).toBe(true);

    const stillFails = (tape: readonly number[]) =>
      simulate(run, { tape }).failure?.kind === "observed";
    const shrunk = shrink(found[0].tape, stillFails);
    const { outcome, steps } = recordRun(run, { tape: shrunk });
    expect(outcome.failure?.what).toMatch(/^number \d+ was told to c\d, and is lost$/);
    expect(steps.filter(({ action }) => action === "crash")).toHaveLength(1);
    expect(shrunk.filter((entry) => entry > 0).length).toBeLessThanOrEqual(6);
    expect(steps.length).toBeLessThanOrEqual(12);
  });

  const singleNode = (script: Script): Simulation<Scripted> => ({
    core: scripted,
    nodes: { a: script },
    workload: {
      clients: 1,
      requests: 0,
      next: () => ({ to: "a", command: { type: "do", what: "it" } }),
      patience: 100,
      impatient: "gives up",
    },
    faults: { loss: 0, duplication: 0, delay: 0 },
  });

  test("an invalid effect ends the run and names the node", () => {
    const { failure } = simulate(singleNode({ "do it": [append(2, "x")] }), { tape: [] });
    expect(failure).toMatchObject({ kind: "contract", event: 0 });
    expect(failure?.what).toBe(
      "scripted, node a: the effect `append` numbers its records from 2, but the next record of the log is 1.",
    );

    const strayReply = { ...reply("it", 0), seq: 9 } as never;
    const outcome = simulate(singleNode({ "do it": [reply("it", 0), strayReply] }), { tape: [] });
    expect(outcome.failure?.what).toContain("but no client made that request");
  });

  test("an exception in the core is a failure, and one in the observer is rethrown", () => {
    const broken = {
      ...scripted,
      step: () => {
        throw new Error("oh");
      },
    };
    const { failure } = simulate({ ...singleNode({}), core: broken }, { tape: [] });
    expect(failure).toMatchObject({
      kind: "threw",
      what: expect.stringMatching(/^node a, step on \{.*"do".*\}: oh$/),
    });
    const observe = () => ({
      step: () => {
        throw new Error("mine");
      },
    });
    expect(() => simulate({ ...singleNode({}), observe }, { tape: [] })).toThrow("mine");
  });

  test("an endless run fails at the event limit", () => {
    const forever = singleNode({ "do it": [send("a", "x", 0)], "note x": [send("a", "x", 0)] });
    expect(simulate({ ...forever, events: 500 }, { tape: [] }).failure).toMatchObject({
      kind: "endless",
      event: 501,
    });
  });
});

test("each choice is a separate step, and every option is drawn", () => {
  const drawn = new Set<number>();
  for (const seed of seeds(60)) {
    const run: Simulation<Scripted> = {
      core: scripted,
      nodes: { a: { "do it": [{ kind: "choose", label: "die", of: 6 }] } },
      workload: {
        clients: 1,
        requests: 1,
        next: () => ({ to: "a", command: { type: "do", what: "it" } }),
        patience: 100,
        impatient: "gives up",
      },
      observe: () => ({
        step: ({ action, args, before }) => {
          if (action === "choice") drawn.add(args.index);
          return action !== "choice" && before.nodes.a.choice !== undefined
            ? "something came before the choice"
            : undefined;
        },
      }),
      events: 30,
    };

    // The node never replies, so the run hits the event limit unless the observer objects first.
    expect(simulate(run, { seed }).failure?.kind).toBe("endless");
  }
  expect([...drawn].sort()).toEqual([0, 1, 2, 3, 4, 5]);
});

test("simulate rejects a workload that names an unknown node", () => {
  const { workload, ...rest } = tallySimulation();
  const run = {
    ...rest,
    workload: { ...workload, next: () => ({ to: "q", command: { type: "count" } as const }) },
  };
  expect(() => simulate(run, { seed: 1 })).toThrow(
    'The workload\'s `next` returned unknown node "q"; the nodes are p, b.',
  );
});
