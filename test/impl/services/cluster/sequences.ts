// Generates sequences of operations on a cluster, and runs one against the model.
import assert from "node:assert/strict";
import fc from "fast-check";
import { seededRandom } from "../../../support/seeded-random.ts";
import { type LogName, logs } from "../../kit/machine/logs.ts";
import {
  checkAlarms,
  checkReplicas,
  checkRetainedBytes,
  checkSessions,
  checkViews,
  checkWatchers,
  checkWrites,
} from "./checks.ts";
import { withCluster } from "./cluster.ts";
import { Model } from "./model.ts";
import { finishRollout, heal, NODE_NAMES, operations } from "./operations.ts";
import { services } from "./services.ts";
import { sleep } from "./virtual-clock.ts";

export interface Sequence {
  readonly log: LogName;
  readonly service: keyof typeof services;
  /** With a low limit, the nodes evict clients and keys all the time. */
  readonly maxSessions?: number | undefined;
  /** Decides the timeouts and the delays of messages. */
  readonly seed: number;
  /** Each step names an operation, and has a seed for its choices. */
  readonly steps: readonly (readonly [operation: string, seed: number])[];
}

const anySeed = fc.noShrink(fc.nat(9_999));
const anyOperation = fc.oneof(
  ...Object.entries(operations).map(([name, { weight }]) => ({
    weight,
    arbitrary: fc.constant(name),
  })),
);

export const anySequence: fc.Arbitrary<Sequence> = fc.noBias(
  fc.record({
    // Only Raft can change its members, so it gets most of the runs.
    log: fc.oneof(
      fc.constant("raft" as const),
      fc.constantFrom(...(Object.keys(logs) as LogName[])),
    ),
    service: fc.constantFrom("store", "ledger"),
    maxSessions: fc.constantFrom(undefined, 12, 12),
    seed: anySeed,
    steps: fc.array(fc.tuple(anyOperation, anySeed), { maxLength: 40, size: "max" }),
  }),
);

/** Long enough for the supervisors to compare their replicas. */
const COMPARISON_MS = 1_200;

export const runSequence = ({ log, service, maxSessions, seed, steps }: Sequence): Promise<void> =>
  withCluster(
    log,
    async (cluster) => {
      cluster.options = { maxSessions };
      const model = new Model(cluster, services[service], NODE_NAMES.slice(0, 3));
      await cluster.create(model.voters, model.machine);
      await heal(model);
      for (const step of steps) await runStep(model, step);

      cluster.note("> heal");
      await heal(model);
      await finishRollout(model);
      await checkWrites(model, model.voters[0]);
      await checkReplicas(model);
      await checkWatchers(model);
      await sleep(COMPARISON_MS);
      await checkAlarms(model);
      await checkSessions(model);
      checkRetainedBytes(model);
    },
    seed,
  );

const runStep = async (model: Model, [name, seed]: Sequence["steps"][number]): Promise<void> => {
  const { when, run } = operations[name];
  if (when?.(model) === false) return;
  const random = seededRandom(seed);
  model.cluster.note(`> ${name}, with voters ${model.voters} and healthy nodes ${model.healthy}`);
  await run(model, (items) => items[random(items.length)]);
  assert.deepEqual(model.cluster.failures, []);
  await checkViews(model);
  checkRetainedBytes(model);
};
