// Runs one cell of the table of slips, or one correct deployment.
import assert from "node:assert/strict";
import { withCluster } from "../../services/cluster/cluster.ts";
import { eventually, sleep } from "../../services/cluster/virtual-clock.ts";
import { type Complaint, Hosts, isStaging, NEW } from "./hosts.ts";
import { type Column, createSlipService } from "./services.ts";
import type { Deployment, Row, Slip } from "./slip.ts";

/** Nodes report their progress and their alarms once a second. */
const SETTLE_MS = 1_200;
/** Some refusals wait a few seconds, to rule out a restart. */
const REACTION_MS = 5_000;
const PATIENCE_MS = 20_000;

const formatComplaints = (complaints: readonly Complaint[]): string =>
  [...new Set(complaints.map(({ host, text }) => `\n  ${host}: ${text}`))].join("") || " none";

const check = (hosts: Hosts, condition: boolean, problem: string): void =>
  assert(condition, `${problem}. Complaints:${formatComplaints(hosts.complaints)}`);

/** Every running node must take a write, and have no alarm. None may have stopped by itself. */
const checkHealthy = async (hosts: Hosts, when: string): Promise<void> => {
  const silent = await hosts.use(hosts.running, PATIENCE_MS);
  await sleep(SETTLE_MS);
  await hosts.collectAlarms();
  check(hosts, silent === "", `${when}, ${silent} did not serve`);
  check(hosts, hosts.complaints.length === 0, `${when}, nodes complain`);
};

const withHosts = (
  row: Row,
  service: Column,
  seed: number,
  body: (hosts: Hosts) => Promise<void>,
) =>
  withCluster(
    "raft",
    async (cluster) => {
      const hosts = new Hosts(cluster, createSlipService(service));
      try {
        hosts.defaults = { ...row.usual };
        if (row.founders === undefined) await hosts.start(row.usual?.peers ?? "abc");
        else await hosts.start(row.founders, NEW);
        await row.prepare?.(hosts, service);
        await checkHealthy(hosts, "At first");
        hosts.expected = [...hosts.acknowledged];
        await body(hosts);
      } finally {
        await hosts.stop();
      }
    },
    seed,
  );

/** Advice that would make an operator give up a folder. */
const BLAME = /was wiped|older copy|with --replace/;

/** The slip must be harmless, or some node must give its cause. */
const checkReaction = async (hosts: Hosts, slip: Slip, service: Column): Promise<void> => {
  await Promise.all([hosts.use(hosts.running, REACTION_MS), sleep(REACTION_MS)]);
  const silent = await hosts.use();
  await hosts.collectAlarms();
  const isHarmless = silent === "" && hosts.complaints.length === 0;
  if (slip.undetectable ? slip.cause : !isHarmless)
    await eventually(async () => {
      await hosts.collectAlarms();
      const isExplained = hosts.complaints.some(({ text }) => slip.cause?.test(text));
      check(hosts, isExplained, `No node gives the cause ${slip.cause} (not serving: ${silent})`);
    }, PATIENCE_MS);
  for (const host of slip.unaffected ?? "") {
    // A coordinator needs all of its stores.
    const needsOthers = service === "two-phase-commit" && host === "a";
    const serves = host in hosts.nodes && (needsOthers || !silent.includes(host));
    check(hosts, serves, `The slip keeps ${host} from serving`);
  }
};

/** Every earlier write must be back, and none of staging's may have got in. */
const checkUndone = async (hosts: Hosts): Promise<void> => {
  for (const host of hosts.running) {
    const read = await hosts.read(host, hosts.acknowledged, PATIENCE_MS);
    check(hosts, read !== undefined, `After the undo, ${host} does not answer`);
    for (const write of read?.found ?? [])
      check(hosts, !isStaging(write.host), `${host} has ${write.key}, a write of staging`);
    for (const write of read?.missing ?? []) {
      check(hosts, !hosts.expected.includes(write), `${host} has lost the earlier ${write.key}`);
      if (!isStaging(write.host)) hosts.wrongAnswers.push(`${write.key} has vanished at ${host}`);
    }
  }
  await checkHealthy(hosts, "After the undo");
};

export const runSlip = (slip: Slip, service: Column, seed: number): Promise<void> =>
  withHosts(slip, service, seed, async (hosts) => {
    const originals = hosts.running;
    await slip.run(hosts, service);
    await checkReaction(hosts, slip, service);
    for (const { host, data, text } of hosts.complaints)
      if (originals.includes(host) && data === hosts.pathOf(host))
        check(hosts, !BLAME.test(text), `The real folder of ${host} is blamed`);

    await hosts.stop();
    const complaints = formatComplaints(hosts.complaints.splice(0));
    await (slip.undo ? slip.undo(hosts, service) : hosts.start(originals));
    await checkUndone(hosts);
    assert(
      slip.undetectable || hosts.wrongAnswers.length === 0,
      `Clients were misled: ${hosts.wrongAnswers.join(", ")}. Complaints:${complaints}`,
    );
  });

export const runDeployment = (
  deployment: Deployment,
  service: Column,
  seed: number,
): Promise<void> =>
  withHosts(deployment, service, seed, async (hosts) => {
    await deployment.run(hosts, service);
    hosts.expected = [...hosts.acknowledged];
    await checkHealthy(hosts, "In the end");
    assert.deepEqual(hosts.wrongAnswers, []);
    if (!deployment.mayAlarm) assert.deepEqual(hosts.loggedErrors, []);
  });
