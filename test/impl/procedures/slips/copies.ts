// Slips with copies of folders, with backups, and with a staging cluster that has the same names.
import { sleep } from "../../services/cluster/virtual-clock.ts";
import { anyOf, OTHER_CLUSTER, TWIN, WIPED } from "./causes.ts";
import type { Hosts } from "./hosts.ts";
import { ALL, ON_RAFT, REPLACEABLE, SELF_REPAIRING, WITH_BACKUPS } from "./services.ts";
import type { Slip } from "./slip.ts";

const RESTORED = { folder: "restored" };
const OTHER_ORIGIN = /restore all/;

/** Staging gets a snapshot of every folder, and lists only its own addresses. */
const cloneToStaging = async (hosts: Hosts): Promise<void> => {
  for (const host of "abc") hosts.copy(host, hosts.pathOf(host.toUpperCase()));
  await hosts.start("AB", { peers: "ABC" });
  await sleep(500);
  await hosts.start("C", { peers: "ABC" });
  await hosts.use("ABC");
};

export const copySlips: readonly Slip[] = [
  {
    name: "a node starts on an old copy of its folder",
    services: ALL,
    prepare: async (hosts, service) => {
      await hosts.use();
      hosts.copy("c", hosts.pathOf("c", "old"));
      // A spare logs no writes, so its copy would stay current. It does log an election.
      if (service === "primary-backup") await hosts.start("abc");
    },
    run: (hosts) => hosts.start("c", { folder: "old" }),
    cause: /older copy/,
    unaffected: "ab",
    undo: (hosts, service) => {
      const hasCaughtUp = SELF_REPAIRING.some((name) => name === service);
      return Promise.all([
        hosts.start("ab"),
        hosts.start("c", hasCaughtUp ? { folder: "old" } : {}),
      ]);
    },
  },
  { name: "all folders are copied to staging", services: ALL, run: cloneToStaging },
  {
    name: "folders whose log has production's addresses are copied to staging",
    services: ON_RAFT,
    founders: "",
    prepare: async (hosts) => {
      await hosts.start("ab", { peers: "ab" });
      await hosts.start("c", { join: true });
      await hosts.addMember("c");
    },
    run: cloneToStaging,
    cause: TWIN,
    unaffected: "abc",
  },
  {
    name: "a copy of a running node lists production's peers",
    services: ALL,
    run: (hosts) => {
      hosts.copy("c", hosts.pathOf("C"));
      return hosts.start("C", { peers: "abC" });
    },
    cause: TWIN,
    unaffected: "abc",
  },
  {
    name: "new nodes of staging list a node of production",
    services: ALL,
    run: (hosts) => hosts.start("AB", { peers: "ABc" }),
    cause: anyOf(TWIN, WIPED, OTHER_CLUSTER),
    unaffected: "abc",
  },
  {
    name: "an old node of staging lists a node of production",
    services: ALL,
    run: async (hosts) => {
      await hosts.start("ABC", { peers: "ABC" });
      await hosts.use();
      await hosts.start("A", { peers: "ABc" });
    },
    cause: anyOf(TWIN, OTHER_CLUSTER),
    unaffected: "abc",
  },
  {
    name: "a replacement in staging lists production's peers",
    services: REPLACEABLE,
    run: (hosts) => hosts.start("C", { peers: "abC", replace: true }),
    cause: TWIN,
    unaffected: "abc",
  },
  {
    name: "one node is restored into its running cluster",
    services: WITH_BACKUPS,
    run: async (hosts) => {
      await hosts.stop("a");
      await hosts.restore("c");
      await hosts.start("a");
      await hosts.start("c", RESTORED);
    },
    // The healthy nodes report this too, and restoring all of them would drop their later writes.
    cause: /To repair one node, .*replace-a-disk.*drops all later writes/,
    unaffected: "ab",
  },
  {
    name: "one node is restored, and the others start empty",
    services: WITH_BACKUPS,
    run: async (hosts) => {
      await hosts.stop();
      await hosts.restore("c");
      await hosts.start("c", RESTORED);
      await hosts.start("ab", { folder: "empty" });
    },
    cause: OTHER_ORIGIN,
  },
  {
    name: "two nodes are restored, and the third keeps running",
    services: WITH_BACKUPS,
    run: async (hosts) => {
      await hosts.stop("ab");
      await hosts.restore("ab");
      await hosts.start("ab", RESTORED);
    },
    cause: OTHER_ORIGIN,
    undetectable: "partialRestore",
  },
];
