// Correct deployments that resemble slips. Every node must serve, and none may log an error.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sleep } from "../../services/cluster/virtual-clock.ts";
import { cutLink, loseConnections, proxies } from "../../services/cluster/virtual-network.ts";
import { addressOf, type Hosts, type Launch, NEW } from "./hosts.ts";
import { ALL, ON_RAFT, REPLICATED, SELF_REPAIRING, WITH_BACKUPS } from "./services.ts";
import type { Deployment } from "./slip.ts";

const FIVE = { peers: "abcde" };

const startInTurn = async (hosts: Hosts, order: string, launch?: Launch): Promise<void> => {
  for (const host of order) {
    await hosts.start(host, launch);
    await sleep(1_500);
  }
};

const joinAndAdd = async (hosts: Hosts, host: string, launch?: Launch): Promise<void> => {
  await hosts.start(host, { ...launch, join: true });
  await hosts.addMember(host);
};

/** Replaces a and b by d and e, while c is down. */
const replaceFounders = async (hosts: Hosts): Promise<void> => {
  for (const host of "de") await joinAndAdd(hosts, host, FIVE);
  for (const id of "ab") {
    await hosts.ask("d", "remove-member", { id });
    await hosts.stop(id);
  }
};

/** The proxy of a service mesh accepts connections even while its node is down. */
const behindProxies = (ifDown: "closes" | "holds"): Deployment => ({
  name: `each node is behind a proxy that ${ifDown} connections while it is down`,
  services: ALL,
  founders: "",
  prepare: (hosts) => {
    for (const target of [..."abc"].map(addressOf)) proxies.set(target, { target, ifDown });
    return startInTurn(hosts, "abc");
  },
  run: (hosts) => hosts.start("c"),
});

/** Node d hears only from the first leader, and e only from a later one. Then b and c are lost. */
const foundLinkByLink = async (hosts: Hosts): Promise<void> => {
  const ends = ["ab", "ae", "bd", "cd", "ce", "de"].map(([x, y]) => cutLink(x, y));
  const patient = { config: { election: [60_000, 60_000] } };
  await Promise.all([hosts.start("a", NEW), hosts.start("cd", { ...patient, ...NEW })]);
  assert.equal(await hosts.use("a"), "");
  await hosts.stop("ad");
  await Promise.all([hosts.start("c"), hosts.start("be", { ...patient, ...NEW })]);
  await hosts.start("a", patient);
  await hosts.ask("c", "transfer-leadership", { to: "b" });
  assert.equal(await hosts.use("e"), "");
  await hosts.stop();
  for (const endCut of ends) endCut();
  await hosts.start("ade");
};

const founding: readonly Deployment[] = [
  {
    name: "three founders start in turn",
    services: ALL,
    founders: "",
    run: (hosts) => startInTurn(hosts, "abc"),
  },
  {
    name: "five founders start in turn",
    services: ALL,
    usual: FIVE,
    founders: "",
    run: (hosts) => startInTurn(hosts, "abcde"),
  },
  {
    name: "the third founder starts late",
    services: ALL,
    founders: "ab",
    run: (hosts) => hosts.start("c"),
  },
  {
    name: "the founders never all run at once, but each two of them meet",
    // This ends without a, whose place in leader-follower only an operator can fill.
    services: REPLICATED.filter((service) => service !== "leader-follower"),
    founders: "",
    run: async (hosts) => {
      for (const pair of ["ab", "ac", "bc"]) {
        await hosts.stop();
        await hosts.start(pair);
        await sleep(1_500);
      }
    },
  },
  {
    name: "two founders wait for the third, and are then told to begin without it",
    services: REPLICATED,
    founders: "",
    run: async (hosts) => {
      await hosts.start("ab");
      assert.equal(await hosts.use(), "ab");
      await hosts.start("ab", NEW);
      await hosts.start("ab");
    },
  },
  {
    name: "a founder stops for good as soon as it serves",
    // Without a, the other services need an operator, or have yet to create their first view.
    services: [...ON_RAFT, ...SELF_REPAIRING, "zab"],
    founders: "",
    run: async (hosts) => {
      await hosts.start("abc");
      await hosts.nodes.a.node.rollCall;
      await hosts.stop("a");
    },
  },
  {
    name: "five founders meet link by link",
    services: ["raft"],
    usual: FIVE,
    founders: "",
    run: foundLinkByLink,
  },
  {
    name: "the founders' lists differ, but all majorities overlap",
    // The quorum store derives its quorums from the list, and rightly reports that they differ.
    services: REPLICATED.filter((name) => name !== "quorum-store"),
    founders: "",
    run: (hosts) => Promise.all([hosts.start("ab"), hosts.start("c", { peers: "abcd", ...NEW })]),
  },
  {
    name: "one founder lists only two of three",
    services: ON_RAFT,
    founders: "",
    run: async (hosts) => {
      await hosts.start("a", { peers: "ab" });
      // Node a refuses c. But a has no majority without b, so c may still found the cluster.
      await hosts.start("c", NEW);
      await hosts.stop("a");
      await hosts.start("b", NEW);
    },
    mayAlarm: true,
  },
  behindProxies("closes"),
  behindProxies("holds"),
  {
    name: "restored nodes start in turn",
    services: WITH_BACKUPS,
    run: async (hosts) => {
      await hosts.stop();
      await hosts.restore("abc");
      await startInTurn(hosts, "abc", { folder: "restored" });
    },
  },
];

const restarts: readonly Deployment[] = [
  {
    name: "a node listens on all interfaces of a trusted network",
    services: ALL,
    run: (hosts) => {
      const listen = "0.0.0.0:7000";
      proxies.set(addressOf("c"), { target: listen, ifDown: "closes" });
      return hosts.start("c", { listen, insecure: true });
    },
  },
  {
    name: "the nodes restart in quick succession",
    services: ALL,
    run: async (hosts) => {
      for (const host of "abcabc") await hosts.start(host, { initialise: false });
    },
  },
  {
    name: "a node restarts at once after its network has vanished",
    services: ALL,
    run: (hosts) => {
      loseConnections("c");
      return hosts.start("c");
    },
  },
  {
    name: "a node restarts without its record of its peers' disks",
    services: ["raft"],
    run: async (hosts) => {
      await hosts.stop("c");
      writeFileSync(join(hosts.pathOf("c"), "peers.json"), '{"format":1,"peers":[]}');
      rmSync(join(hosts.pathOf("c"), ".lineage.json"));
      await hosts.start("c");
    },
  },
  {
    name: "all nodes move to new addresses",
    services: ALL,
    run: async (hosts) => {
      await hosts.stop();
      for (const host of "abc") hosts.addresses[host] = `${host}:9000`;
      await startInTurn(hosts, "abc");
    },
  },
  {
    name: "one node moves to a new address",
    services: ON_RAFT,
    run: async (hosts) => {
      hosts.addresses.c = "c:9000";
      await hosts.start("c");
      await hosts.addMember("c");
    },
  },
  {
    name: "a replacement takes over the address before the old node stops",
    services: SELF_REPAIRING,
    run: async (hosts) => {
      proxies.set(addressOf("c"), { target: addressOf("C"), ifDown: "closes" });
      await hosts.start("C", { listen: addressOf("C"), replace: true });
      assert.deepEqual((await hosts.read("C", hosts.expected, 20_000))?.missing, []);
      await hosts.stop("c");
      // The old node may have stopped by itself, on hearing that it is replaced.
      assert(hosts.complaints.splice(0).every(({ host }) => host === "c"));
    },
    mayAlarm: true,
  },
];

const memberChanges: readonly Deployment[] = [
  {
    name: "two nodes wait to join a single one",
    services: ON_RAFT,
    usual: { peers: "a" },
    run: async (hosts) => {
      await hosts.start("bc", { peers: "abc", join: true });
      await sleep(3_000);
      for (const host of "bc") await hosts.addMember(host);
    },
  },
  {
    name: "two nodes wait to join three",
    services: ON_RAFT,
    run: async (hosts) => {
      await hosts.start("de", { ...FIVE, join: true });
      await sleep(5_000);
      for (const host of "de") await hosts.addMember(host);
    },
  },
  {
    name: "a node with a reused name waits to join beside a new one",
    services: ON_RAFT,
    run: async (hosts) => {
      await hosts.stop("c");
      await hosts.ask("a", "remove-member", { id: "c" });
      await hosts.start("cd", { peers: "abcd", folder: "new", join: true });
      await sleep(5_000);
      for (const host of "dc") await hosts.addMember(host);
    },
  },
  {
    name: "each joining node lists only those before it",
    services: ON_RAFT,
    usual: { peers: "a" },
    run: async (hosts) => {
      await joinAndAdd(hosts, "b", { peers: "ab" });
      await joinAndAdd(hosts, "c", { peers: "abc" });
    },
  },
  {
    name: "a joining node lists only one member",
    services: ON_RAFT,
    run: (hosts) => joinAndAdd(hosts, "d", { peers: "cd" }),
  },
  {
    name: "a joining node restarts without a removed member in its list",
    services: ON_RAFT,
    run: async (hosts) => {
      await hosts.start("d", { peers: "abcd", join: true });
      await hosts.stop("c");
      await hosts.ask("a", "remove-member", { id: "c" });
      await hosts.start("d", { peers: "abd", join: true });
      await sleep(6_000);
      await hosts.addMember("d");
    },
  },
  {
    name: "nodes without join are added to a single one, in turn",
    services: ON_RAFT,
    usual: { peers: "a" },
    run: async (hosts) => {
      for (const host of "bc") {
        await hosts.start(host, { peers: "abc", ...NEW });
        await hosts.addMember(host);
      }
    },
    mayAlarm: true,
  },
  {
    name: "two nodes without join are added to three",
    services: ON_RAFT,
    run: async (hosts) => {
      await hosts.start("de", FIVE);
      for (const host of "de") await hosts.addMember(host);
    },
    mayAlarm: true,
  },
  {
    name: "a script repeats add-member for a member that is down",
    services: ON_RAFT,
    run: async (hosts) => {
      await hosts.stop("c");
      await sleep(3_000);
      await hosts.addMember("c");
    },
  },
  {
    name: "a new disk takes the name of a removed member",
    services: ON_RAFT,
    run: async (hosts) => {
      await hosts.stop("c");
      await hosts.ask("a", "remove-member", { id: "c" });
      await joinAndAdd(hosts, "c", { folder: "new" });
    },
  },
  {
    name: "a node returns after all others were replaced",
    services: ON_RAFT,
    run: async (hosts) => {
      await hosts.stop("c");
      await replaceFounders(hosts);
      await hosts.start("c");
    },
  },
  {
    name: "a founder that met nobody returns after all others were replaced",
    services: ON_RAFT,
    founders: "c",
    prepare: async (hosts) => {
      await hosts.stop("c");
      await hosts.start("ab", NEW);
    },
    run: async (hosts) => {
      await replaceFounders(hosts);
      await hosts.start("c", { peers: "cde" });
    },
  },
  {
    name: "a restored node first starts after all others were replaced",
    services: ON_RAFT,
    run: async (hosts) => {
      await hosts.stop();
      await hosts.restore("abc");
      await hosts.start("ab", { folder: "restored" });
      await replaceFounders(hosts);
      await hosts.start("c", { folder: "restored", peers: "cde" });
    },
  },
];

const quorumChange: Deployment = {
  name: "all nodes catch up under a larger write quorum, and then get a smaller read quorum",
  services: ["quorum-store"],
  run: async (hosts) => {
    for (const read of [2, 1]) {
      await hosts.stop();
      await hosts.start("abc", { config: { read, write: 3 } });
      await sleep(3_000);
    }
  },
};

export const DEPLOYMENTS: readonly Deployment[] = [
  ...founding,
  ...restarts,
  ...memberChanges,
  quorumChange,
];
