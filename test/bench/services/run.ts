// Measures puts and gets on real processes with logs on disk, and compares them with etcd.
import { mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { describeMachine } from "../baseline.ts";
import { formatTable } from "../table.ts";
import { benchAgeing } from "./ageing.ts";
import { buildEtcdClient, etcdVersion, startEtcd } from "./etcd.ts";
import { COMPARED_IN_FLIGHT, measureGoals } from "./goals.ts";
import { benchGrowth } from "./growth.ts";
import { type Measurement, measure, measureDiskSyncs } from "./measure.ts";
import { benchPauses } from "./pauses.ts";
import { connectors, startService } from "./quorate.ts";
import { measureRecovery } from "./recovery.ts";
import { benchAgainstRelease } from "./release.ts";
import { benchRestarts } from "./restart.ts";
import { KEYS, type Load, type Service, VALUE } from "./service.ts";
import { benchSmallRaft } from "./small-raft.ts";

const IN_FLIGHT = [1, 16, 64, 512, 1_000];
const WARM_UP_SECONDS = 3;

interface Row extends Measurement, Pick<Load, "operation" | "inFlight"> {
  readonly name: string;
  readonly nodes: number;
  readonly sentTo: "leader" | "all";
}

/** Selects the services whose `services/NAME/NODES` contains the text. Raft also selects etcd. */
const selectServices = (only: string): (readonly [name: string, nodes: number])[] =>
  [3, 1].flatMap((nodes) =>
    Object.keys(connectors)
      .filter((name) => `services/${name}/${nodes}`.includes(only))
      .map((name) => [name, nodes] as const),
  );

const measureService = async (name: string, service: Service, seconds: number): Promise<Row[]> => {
  const all = [...service.processes.keys()];
  const row = async (
    operation: Load["operation"],
    inFlight: number,
    seconds: number,
    isSpread = false,
  ): Promise<Row> => {
    const leader = isSpread ? undefined : await service.leader();
    const measured = await measure(service, {
      operation,
      inFlight,
      seconds,
      at: leader === undefined ? all : [leader],
    });
    return {
      name,
      nodes: all.length,
      sentTo: leader === undefined ? "all" : "leader",
      operation,
      inFlight,
      ...measured,
    };
  };
  await row("get", 64, WARM_UP_SECONDS / 10);
  await row("put", 256, WARM_UP_SECONDS);
  const rows: Row[] = [];
  for (const operation of ["put", "get"] as const)
    for (const inFlight of IN_FLIGHT) rows.push(await row(operation, inFlight, seconds));
  if (all.length > 1 && rows[0].sentTo === "leader")
    for (const inFlight of COMPARED_IN_FLIGHT) rows.push(await row("put", inFlight, seconds, true));
  return rows;
};

const HEADING = [
  "",
  "nodes",
  "asked",
  "",
  "in flight",
  "a second",
  "p50 ms",
  "p99 ms",
  "CPU µs",
  "fsyncs/s",
  "failed",
];

const formatRow = ({
  name,
  nodes,
  sentTo,
  operation,
  inFlight,
  rate,
  p50,
  p99,
  cpu,
  syncs,
  failed,
}: Row): string[] =>
  [
    name,
    nodes,
    sentTo,
    operation,
    inFlight,
    rate.toFixed(0),
    p50.toFixed(1),
    p99.toFixed(1),
    cpu.toFixed(0),
    syncs.toFixed(0),
    failed,
  ].map(String);

const benchLoad = async (only: string, seconds: number, folder: string): Promise<void> => {
  const chosen = selectServices(only);
  if (chosen.length === 0) return;
  const version = chosen.some(([name]) => name === "raft") ? etcdVersion() : undefined;
  const client = version && buildEtcdClient(folder);
  const disk = measureDiskSyncs(folder);
  const rows: Row[] = [];
  const goals: string[] = [];
  for (const [name, nodes] of chosen) {
    process.stderr.write(`services/${name}/${nodes} ...\n`);
    const data = () => mkdtempSync(join(folder, "data-"));
    const service = await startService(name, nodes, data());
    let peer: Service | undefined;
    try {
      rows.push(...(await measureService(name, service, seconds)));
      if (name !== "raft") continue;
      peer = client ? await startEtcd(client, nodes, data()) : undefined;
      if (peer) rows.push(...(await measureService("etcd", peer, seconds)));
      else process.stderr.write("etcd is left out: it needs etcd and go\n");
      if (nodes > 1) goals.push(...(await measureGoals(service, peer, seconds)));
    } finally {
      await Promise.all([service.stop(), peer?.stop()]);
    }
  }
  console.log(
    `\n${describeMachine().cpu}, ${availableParallelism()} cores, Node ${describeMachine().node}${client ? `, etcd ${version}` : ""}`,
  );
  console.log(
    `${KEYS} keys, values of ${VALUE.length} bytes; CPU an operation and fsyncs are sums over all nodes`,
  );
  console.log(`the disk alone: ${disk} fsyncs a second before, ${measureDiskSyncs(folder)} after`);
  console.log(`\n${formatTable([HEADING, ...rows.map(formatRow)])}\n`);
  for (const goal of goals) console.log(goal);
};

/** Prints only the comparison of three Raft nodes with etcd. `services/raft/3` includes it. */
const benchAgainstEtcd = async (seconds: number, folder: string): Promise<void> => {
  const version = etcdVersion();
  const client = version && buildEtcdClient(folder);
  if (!client) throw new Error("services/etcd needs etcd and go");
  const services: Service[] = [];
  try {
    services.push(await startService("raft", 3, mkdtempSync(join(folder, "data-"))));
    services.push(await startEtcd(client, 3, mkdtempSync(join(folder, "data-"))));
    for (const service of services) {
      const at = [(await service.leader()) ?? 0];
      await measure(service, { operation: "put", inFlight: 256, seconds: WARM_UP_SECONDS, at });
    }
    const { cpu, node } = describeMachine();
    console.log(`${cpu}, ${availableParallelism()} cores, Node ${node}, etcd ${version}`);
    for (const line of await measureGoals(services[0], services[1], seconds)) console.log(line);
  } finally {
    await Promise.all(services.map((service) => service.stop()));
  }
};

export const benchServices = async (
  only: string,
  seconds: number,
  release?: string,
): Promise<void> => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  try {
    if (only === "services/etcd") await benchAgainstEtcd(seconds, folder);
    await benchLoad(only, seconds, folder);
    for (const name of ["raft", "multi-paxos"].filter((name) =>
      `services/recovery/${name}`.includes(only),
    ))
      for (const line of await measureRecovery(name, mkdtempSync(join(folder, "data-")), 2))
        console.log(line);
    const createFolder = () => mkdtempSync(join(folder, "data-"));
    await benchSmallRaft(only, seconds, createFolder);
    await benchRestarts(only, createFolder);
    await benchGrowth(only, createFolder);
    await benchAgainstRelease(only, seconds, createFolder, release);
    await benchPauses(only, createFolder);
    benchAgeing(only, createFolder, release);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
};
