// Slips in the list of peers. Most try to grow a cluster by making that list longer.
import { sleep } from "../../services/cluster/virtual-clock.ts";
import { anyOf, CHANGED_PEERS, NOT_A_MEMBER, OTHER_CLUSTER, WAITING } from "./causes.ts";
import { type Hosts, NEW } from "./hosts.ts";
import { ALL, ON_RAFT, REPLICATED, WITH_FIXED_MEMBERS } from "./services.ts";
import type { Slip } from "./slip.ts";

const ONE = { peers: "a" };
const THREE = { peers: "abc" };
const NEW_THREE = { ...THREE, ...NEW };
const FIVE = { peers: "abcde" };

/** With fixed members, a refuses the longer list. So it is down, and cannot warn b and c. */
const growEverywhere = (name: string, run: Slip["run"]): Slip[] => [
  { name, services: ON_RAFT, usual: ONE, run, cause: OTHER_CLUSTER, unaffected: "a" },
  {
    name,
    services: WITH_FIXED_MEMBERS,
    usual: ONE,
    run,
    cause: CHANGED_PEERS,
    undetectable: "newMajority",
  },
];

const foundSecondCluster = async (hosts: Hosts): Promise<void> => {
  await hosts.stop("a");
  await hosts.start("bc", NEW_THREE);
  await hosts.use();
};

export const peerSlips: readonly Slip[] = [
  ...growEverywhere(
    "one node grows to three by a longer list, the old node first",
    async (hosts) => {
      await hosts.start("a", THREE);
      await sleep(1_500);
      await hosts.start("bc", NEW_THREE);
    },
  ),
  ...growEverywhere("one node grows to three by a longer list, all at once", (hosts) =>
    Promise.all([hosts.start("a", THREE), hosts.start("bc", NEW_THREE)]),
  ),
  {
    name: "one node grows to three by a longer list, without initialise",
    services: REPLICATED,
    usual: ONE,
    run: (hosts) => hosts.start("abc", THREE),
    cause: anyOf(OTHER_CLUSTER, CHANGED_PEERS),
  },
  {
    name: "one node grows to three while it is down, without initialise",
    services: REPLICATED,
    usual: ONE,
    run: async (hosts) => {
      await hosts.stop("a");
      await hosts.start("bc", THREE);
    },
    cause: WAITING,
  },
  {
    name: "two new nodes list a single node that does not list them",
    services: [...WITH_FIXED_MEMBERS, ...ON_RAFT],
    usual: ONE,
    run: (hosts) => hosts.start("bc", NEW_THREE),
    cause: OTHER_CLUSTER,
    unaffected: "a",
  },
  {
    name: "one node grows to three while it is down",
    services: REPLICATED,
    usual: ONE,
    run: async (hosts) => {
      await foundSecondCluster(hosts);
      // Another election gives the new cluster a later term than the old one.
      await hosts.start("bc", THREE);
      await hosts.use();
      await hosts.start("a", THREE);
    },
    cause: anyOf(OTHER_CLUSTER, CHANGED_PEERS),
    undetectable: "newMajority",
  },
  {
    name: "two new nodes start without join, and one is added",
    services: ON_RAFT,
    usual: ONE,
    run: async (hosts) => {
      await hosts.start("bc", NEW_THREE);
      await hosts.use();
      await hosts.tryAddMember("b");
    },
    cause: anyOf(OTHER_CLUSTER, NOT_A_MEMBER),
    unaffected: "ab",
    undo: (hosts) => hosts.start("ab", { peers: "ab" }),
  },
  {
    name: "two nodes start with join while the only member is down",
    services: ON_RAFT,
    usual: ONE,
    run: async (hosts) => {
      await hosts.stop("a");
      await hosts.start("bc", { ...THREE, join: true });
      await hosts.use();
      await hosts.stop("bc");
      await hosts.start("a");
    },
  },
  {
    name: "a node of a second cluster is added",
    services: ON_RAFT,
    usual: ONE,
    run: async (hosts) => {
      await foundSecondCluster(hosts);
      await hosts.start("a");
      await hosts.tryAddMember("b");
    },
    cause: OTHER_CLUSTER,
    unaffected: "a",
    undetectable: "newMajority",
  },
  {
    name: "three nodes grow to five by a longer list",
    services: ALL,
    run: async (hosts) => {
      await hosts.start("de", { ...FIVE, ...NEW });
      await hosts.start("a", FIVE);
    },
    cause: anyOf(OTHER_CLUSTER, NOT_A_MEMBER),
  },
  {
    name: "a late founder starts with two new nodes and a list of five",
    services: ALL,
    founders: "ab",
    run: (hosts) => hosts.start("cde", { ...FIVE, ...NEW }),
    cause: anyOf(OTHER_CLUSTER, NOT_A_MEMBER),
    unaffected: "ab",
  },
  {
    name: "three nodes shrink to two by a shorter list",
    services: ALL,
    run: async (hosts) => {
      await hosts.stop();
      await hosts.start("ab", { peers: "ab" });
    },
    cause: anyOf(CHANGED_PEERS, /no address/),
  },
  {
    name: "a node restarts without its peers",
    services: ALL,
    run: (hosts) => hosts.start("c", { peers: "c" }),
    cause: anyOf(CHANGED_PEERS, /no address/),
    unaffected: "ab",
  },
  {
    name: "a founder first runs alone",
    services: REPLICATED,
    founders: "ab",
    run: async (hosts) => {
      await hosts.start("c", { peers: "c" });
      await hosts.use();
      await hosts.start("c");
    },
    cause: anyOf(OTHER_CLUSTER, CHANGED_PEERS),
    unaffected: "ab",
    undetectable: "newMajority",
  },
  {
    name: "the nodes list their peers in different orders",
    services: ALL,
    run: async (hosts) => {
      await hosts.stop();
      await Promise.all(["abc", "bca", "cba"].map((peers) => hosts.start(peers[0], { peers })));
    },
  },
];
