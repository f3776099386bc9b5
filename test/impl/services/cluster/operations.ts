// What clients and operators do to a cluster in the model-based test.

import assert from "node:assert/strict";
import { RequestFailed } from "../../../../impl/runtime/tcp/request-failed.ts";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { checkAlarms, checkReplicas, checkViews, checkWrites } from "./checks.ts";
import { addressOf } from "./cluster.ts";
import { ledgerV2 } from "./ledger.ts";
import type { Model, Watcher } from "./model.ts";
import { services } from "./services.ts";
import { eventually, sleep } from "./virtual-clock.ts";
import { linkFaults } from "./virtual-network.ts";

export const NODE_NAMES = ["a", "b", "c", "d", "e", "f"];

/** Chooses one of several items, as the generated step says. */
export type Choose = <T>(items: readonly T[]) => T;

interface Operation {
  /** How often it is generated, relative to the others. */
  readonly weight: number;
  /** The operation is skipped unless this holds. */
  readonly when?: (model: Model) => boolean;
  readonly run: (model: Model, choose: Choose) => unknown;
}

const mustServe = (model: Model) => model.mustServe;
const canAdminister = (model: Model) => model.cluster.log === "raft" && model.mustServe;
const chooseNode = (model: Model, choose: Choose) => model.cluster.nodes[choose(model.healthy)];
const listStopped = ({ members, cluster }: Model) => members.filter((id) => !(id in cluster.nodes));

const requests: Record<string, Operation> = {
  write: {
    weight: 5,
    when: mustServe,
    run: (model, choose) =>
      model.write(chooseNode(model, choose), choose([{}, ...model.service.unusual])),
  },
  writeInvalid: {
    weight: 2,
    when: mustServe,
    run: async (model, choose) => {
      const [id, fields] = [model.createId(), choose(model.service.invalid)];
      await awaitRefusal(model.service.write(chooseNode(model, choose), id, fields));
      model.refused.add(id);
    },
  },
  writeMany: {
    weight: 3,
    when: mustServe,
    run: async (model, choose) => {
      const [node, fields] = [chooseNode(model, choose), choose([{}, model.service.large])];
      for (let i = 0; i < 10; i++) await model.write(node, fields);
    },
  },
  writeTwiceWithKey: {
    weight: 1,
    when: mustServe,
    run: (model, choose) => {
      const id = model.createId();
      const write = () => model.write(chooseNode(model, choose), {}, id, { idempotencyKey: id });
      return Promise.all([write(), write()]);
    },
  },
  /** Evicts every client, also those whose writes are still pending at a slow or cut-off node. */
  floodWithKeys: {
    weight: 4,
    when: (model) => model.mustServe && model.cluster.options.maxSessions !== undefined,
    run: async (model, choose) => {
      const node = chooseNode(model, choose);
      const ids = Array.from({ length: model.cluster.options.maxSessions! + 2 }, () =>
        model.createId(),
      );
      const write = (id: string) => model.write(node, {}, id, { idempotencyKey: id });
      for (const id of ids) await write(id);
      await write(ids.at(-2)!);
    },
  },
  writeInBackground: {
    weight: 3,
    run: (model, choose) => {
      const client = model.cluster.connect([choose(model.members), ...NODE_NAMES], model.machine);
      const writes = [0, 0, 5, 10, 300].map((delayMs) =>
        sleep(delayMs).then(() => model.write(client)),
      );
      model.runInBackground(Promise.all(writes).finally(client.close));
    },
  },
  useNewCommand: {
    weight: 2,
    when: (model) => model.mustServe && model.healthy.some((id) => model.cluster.nodes[id].import),
    run: async (model, choose) => {
      const id = model.createId();
      const node = choose(model.healthy.filter((id) => model.cluster.nodes[id].import));
      if (!(await tryNewCommand(model, node, id))) model.postponed.push(id);
    },
  },
  read: {
    weight: 1,
    when: mustServe,
    run: (model, choose) => checkWrites(model, choose(model.healthy)),
  },
  watch: {
    weight: 3,
    when: (model) =>
      model.mustServe && model.service === services.store && model.watchers.length < 2,
    run: async (model, choose) => {
      const mark = { key: "mark", value: "" };
      const { version } = await chooseNode(model, choose).put(mark, {
        idempotencyKey: model.createId(),
      });
      const client = model.cluster.connect(
        [choose(model.healthy), ...NODE_NAMES],
        model.machine,
        10 ** 7,
      );
      const watcher: Watcher = { expected: new Set(), seen: [] };
      const changes = client.watch({ from: version });
      const follow = async () => {
        for await (const { key } of changes) if (key.startsWith("w")) watcher.seen.push(key);
      };
      const fail = (error: Error) => Object.assign(watcher, { error });
      // The watch has begun once it reports the mark.
      await changes.next().catch(fail);
      follow().catch(fail);
      model.watchers.push(watcher);
    },
  },
};

const faults: Record<string, Operation> = {
  stop: { weight: 2, run: ({ cluster, members }, choose) => cluster.stop(choose(members)) },
  crash: { weight: 2, run: ({ cluster, members }, choose) => cluster.crash(choose(members)) },
  restart: { weight: 1, run: ({ cluster, members }, choose) => cluster.start(choose(members)) },
  startStopped: {
    weight: 5,
    when: (model) => listStopped(model).length > 0,
    run: (model, choose) => model.cluster.start(choose(listStopped(model))),
  },
  slowLink: { weight: 1, run: ({ members }, choose) => linkFaults.set(choose(members), "slow") },
  cutLink: { weight: 1, run: ({ members }, choose) => linkFaults.set(choose(members), "cut") },
  mendLinks: { weight: 2, run: () => linkFaults.clear() },
  wait: { weight: 2, run: (_, choose) => sleep(choose([3, 10, 100, 1_000, 3_000])) },
  /** Corrupts all learners, or else one voter of at least three. Only those may stop serving. */
  diverge: {
    weight: 1,
    when: ({ cluster, service, voters, learners }) =>
      cluster.log === "raft" &&
      service === services.ledger &&
      (voters.length > 2 || learners.length > 0),
    run: async (model, choose) => {
      const { cluster, learners, voters } = model;
      await heal(model);
      await checkReplicas(model);
      const victims = learners.length > 0 ? learners : [choose(voters)];
      const witness = cluster.nodes[choose(voters.filter((id) => !victims.includes(id)))];
      for (const id of victims) cluster.stateOf(id).machine.corrupt = true;
      await model.write(witness);
      await eventually(async () => {
        for (const id of model.members) {
          const { role } = await cluster.nodes[id].status();
          assert.equal(
            role === "diverged",
            victims.includes(id),
            `${id} is ${role} after ${victims} diverged`,
          );
        }
      });
      await checkViews(model);
      for (const id of victims) {
        model.updateMembers(await witness["remove-member"]({ id, force: true }));
        await cluster.stop(id);
      }
      await eventually(() => checkAlarms(model));
    },
  },
};

const administration: Record<string, Operation> = {
  /** The new node may take the name of one that was removed. */
  add: {
    weight: 4,
    when: (model) => canAdminister(model) && model.members.length < 5,
    run: async (model, choose) => {
      const id = choose(NODE_NAMES.filter((name) => !model.members.includes(name)));
      const options = { learner: choose([false, true]), machine: model.machine };
      linkFaults.delete(id);
      model.updateMembers(await model.cluster.add(id, choose(model.healthy), options));
    },
  },
  promote: {
    weight: 2,
    when: (model) =>
      canAdminister(model) && model.learners.some((id) => model.healthy.includes(id)),
    run: async (model, choose) => {
      const id = choose(model.learners.filter((id) => model.healthy.includes(id)));
      const change = { id, address: addressOf(id), learner: false };
      model.updateMembers(await chooseNode(model, choose)["add-member"](change));
    },
  },
  /** The removed node keeps running. */
  remove: {
    weight: 3,
    when: (model) => canAdminister(model) && model.healthy.length > 1,
    run: async (model, choose) => {
      const { cluster, healthy, service } = model;
      const id = choose(model.members);
      const voters = model.voters.filter((other) => other !== id);
      const up = voters.filter((other) => healthy.includes(other));
      if (up.length <= voters.length / 2) return;
      model.updateMembers(await cluster.nodes[choose(up)]["remove-member"]({ id }));
      if (model.members.includes(id) || !healthy.includes(id)) return;
      await eventually(() =>
        assert.rejects(
          service.read(cluster.nodes[id], { stale: true }),
          /not a member/,
          "a removed node answers stale reads",
        ),
      );
    },
  },
  transferLeadership: {
    weight: 3,
    when: canAdminister,
    run: (model, choose) => {
      const [node, to] = [chooseNode(model, choose), choose(model.healthy)];
      const transfer = node["transfer-leadership"]({ to });
      return model.learners.includes(to) ? awaitRefusal(transfer) : transfer;
    },
  },
  upgrade: {
    weight: 3,
    when: ({ service }) => service === services.ledger,
    run: (model, choose) => {
      model.machine = model.service.versions[1];
      return model.cluster.start(choose(model.members), model.machine);
    },
  },
  backUp: {
    weight: 2,
    when: mustServe,
    run: async (model, choose) => {
      const held = new Set(model.acknowledged);
      model.backup = { held, file: await model.cluster.backUp(choose(model.healthy)) };
    },
  },
  restore: {
    weight: 2,
    when: ({ backup }) => backup !== undefined,
    run: async (model) => {
      const { file, held } = model.backup!;
      // Restoring one backup twice needs another cluster name.
      model.backup = undefined;
      await shutDown(model);
      model.acknowledged = new Set(held);
      await model.cluster.restore(model.voters, model.machine, file);
    },
  },
  /** Any majority holds each acknowledged write, if the restore chooses well among its folders. */
  restoreFromFolders: {
    weight: 1,
    when: ({ cluster }) => cluster.log !== "primaryBackup",
    run: async (model, choose) => {
      const { cluster, voters } = model;
      const lost = voters.length > 2 ? choose(voters) : undefined;
      await shutDown(model);
      const files = await Promise.all(
        voters.filter((id) => id !== lost).map((id) => cluster.backUp(id)),
      );
      await cluster.restore(voters, model.machine, files);
    },
  },
};

export const operations = { ...requests, ...faults, ...administration };

/** Ends a cluster that is about to be restored on its voters' addresses. */
const shutDown = async (model: Model): Promise<void> => {
  await model.cluster.stopAll();
  // The last acknowledgements are still on their way.
  await sleep(1_000);
  linkFaults.clear();
  model.learners = [];
};

/** Sends a command that only version 2 has. Returns whether it ran. */
const tryNewCommand = async (model: Model, node: string, id: string): Promise<boolean> => {
  try {
    await model.cluster.nodes[node].import({ id, price: 1 }, { idempotencyKey: id });
  } catch (error) {
    if (error instanceof RequestFailed && error.refusal !== undefined) return false;
    throw error;
  }
  model.acknowledged.add(id);
  return true;
};

/** Mends all links, starts all members, and writes through each of them. */
export const heal = async (model: Model): Promise<void> => {
  const { cluster } = model;
  linkFaults.clear();
  await Promise.all(listStopped(model).map((id) => cluster.start(id)));
  await Promise.all(model.members.map((id) => model.write(cluster.nodes[id])));
  await Promise.all(model.background);
};

/** Upgrades the remaining nodes, and repeats the commands that had to wait for that. */
export const finishRollout = async (model: Model): Promise<void> => {
  const { cluster, members, machine } = model;
  if (machine !== ledgerV2) return;
  for (const id of members)
    if (cluster.installed[id].machine !== machine) await cluster.start(id, machine);
  for (const id of [model.createId(), ...model.postponed])
    await eventually(async () =>
      assert(await tryNewCommand(model, members[0], id), `${id} is refused after the rollout`),
    );
};
