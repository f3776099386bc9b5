// Upgrades each service that runs on Raft from the previous release, under writes. The first node
// to be upgraded replaces a disk under its old name, and is then rolled back once.
import { expect, onTestFinished, test } from "vitest";
import * as coordinatorEntry from "../../../impl/entries/commit-coordinator.ts";
import * as databaseEntry from "../../../impl/entries/database.ts";
import * as lockEntry from "../../../impl/entries/lock-service.ts";
import * as raftEntry from "../../../impl/entries/raft.ts";
import { type Address, formatAddress } from "../../../impl/runtime/tcp/address.ts";
import type { Untyped } from "../kit/machine/logs.ts";
import {
  importRelease,
  type Placement,
  runUnderLoad,
  startMixedCluster,
} from "./rolling-upgrade.ts";

/** A busy machine must not cause elections. */
const election = [2_000, 4_000];
const timeoutMs = 120_000;
const WRITES_PER_STAGE = 5;

interface Service {
  readonly current: object;
  /** Whether this release has raised the version of the service's state machine. */
  readonly hasNewMachine?: true;
  start(release: Untyped, placement: Placement & { join: boolean }): Promise<Untyped>;
  connect(release: Untyped, at: Address[]): Untyped;
  /** Makes a write, and returns a function that checks that it is still there. */
  write(client: Untyped, name: string): Promise<() => Promise<void>>;
}

const replicate = (machine: string): Pick<Service, "start" | "connect"> => ({
  start: (release, placement) =>
    release.start(release.raft(release[machine]), { ...placement, config: { election } }),
  connect: (release, at) => {
    const client = release.connect(release.raft(release[machine]), { at, timeoutMs });
    const change = async (type: string, fields: object) =>
      expect(await client[type](fields)).toMatchObject({ type: "members" });
    return {
      ...client,
      addMember: (id: string, address: string) => change("add-member", { id, address }),
      removeMember: (id: string) => change("remove-member", { id }),
    };
  },
});

const SERVICES: Record<string, Service> = {
  raft: {
    current: raftEntry,
    ...replicate("keyValue"),
    write: async (client, key) => {
      await client.put({ key, value: key });
      return async () => expect(await client.get({ key })).toMatchObject({ value: key });
    },
  },
  "lock-service": {
    current: lockEntry,
    hasNewMachine: true,
    ...replicate("lockService"),
    write: async (client, name) => {
      const { token } = await client.acquire({ name });
      return async () =>
        expect(await client.renew({ name, token })).toMatchObject({ type: "granted" });
    },
  },
  "commit-coordinator": {
    current: coordinatorEntry,
    hasNewMachine: true,
    ...replicate("coordinator"),
    write: async (client, participant) => {
      const { transaction } = await client.begin({
        participants: [participant],
        patience: timeoutMs,
      });
      await client.prepared({ transaction, participant });
      return async () =>
        expect(await client.outcome({ transaction })).toMatchObject({ type: "committed" });
    },
  },
  database: {
    current: databaseEntry,
    start: (release, placement) => release.startDatabase({ ...placement, election }),
    connect: (release, at) => release.connectDatabase({ at, timeoutMs }),
    write: async (client: databaseEntry.Database, key) => {
      const options = { patienceMs: timeoutMs };
      await client.transaction((transaction) => transaction.put(key, key), options);
      return async () =>
        expect(await client.transaction((transaction) => transaction.get(key), options)).toBe(key);
    },
  },
};

test.each(Object.entries(SERVICES))(
  "%s keeps its writes when disks are replaced during a rolling upgrade",
  async (entry, { current, hasNewMachine, start, connect, write }) => {
    const released = await importRelease<object>(entry);
    const replaced = new Set<string | undefined>();
    const startWith =
      (release: object, join = false) =>
      (placement: Placement) => {
        const data = replaced.has(placement.id) ? `${placement.data}-2` : placement.data;
        return start(release, { ...placement, data, join });
      };
    const { peers, nodes, restart } = await startMixedCluster(startWith(released));
    const client = connect(released, Object.values(peers));
    onTestFinished(() => client.close());
    const replaceDisk = async (id: string, release: object) => {
      await nodes[id].close();
      await client.removeMember(id);
      replaced.add(id);
      await restart(id, startWith(release, true));
      await client.addMember(id, formatAddress(peers[id]));
    };

    const checks: (() => Promise<void>)[] = [];
    const work = async () => void checks.push(await write(client, `name-${checks.length}`));
    // A new machine takes over once no old node is a member, and no old node can join after that.
    const upgradeAndReplace = [
      () => restart("b", startWith(current)),
      () => replaceDisk("c", released),
    ];
    for (const change of [
      async () => {},
      () => replaceDisk("a", current),
      () => restart("a", startWith(released)),
      () => restart("a", startWith(current)),
      ...(hasNewMachine ? upgradeAndReplace.toReversed() : upgradeAndReplace),
      () => restart("c", startWith(current)),
      // Only the new disks remain.
      () => nodes.b.close(),
    ])
      await runUnderLoad([work], change, WRITES_PER_STAGE);
    for (const check of checks) await check();
  },
);
