// Slips in a node's other options: flags of the first start, settings, and the state machine.
import { sleep } from "../../services/cluster/virtual-clock.ts";
import { journalV1, renamedJournal, reversedJournal } from "../journal.ts";
import { ALL, type Column, ON_RAFT, REPLACEABLE, WITH_MACHINES } from "./services.ts";
import type { Slip } from "./slip.ts";

const OTHER_SETTINGS: readonly { service: Column; config: object; cause: RegExp }[] = [
  { service: "database", config: { shards: 3 }, cause: /this database has 2, not 3/ },
  { service: "database", config: { shards: 1 }, cause: /fewer are configured|runs only 1/ },
  { service: "leader-follower", config: { mode: "async" }, cause: /has copies 1/ },
  { service: "quorum-store", config: { read: 3, write: 3 }, cause: /has read 3 and write 3/ },
  { service: "two-phase-commit", config: { presumed: "commit" }, cause: /presumed/ },
];

/** Replicas compare their states at intervals. */
const COMPARISON_MS = 12_000;

export const optionSlips: readonly Slip[] = [
  {
    name: "initialise is left on",
    services: ALL,
    run: (hosts) => hosts.start("c", { initialise: true }),
    cause: /already initialised/,
    unaffected: "ab",
  },
  {
    name: "join is left on",
    services: ON_RAFT,
    run: (hosts) => hosts.start("abc", { join: true }),
  },
  {
    name: "replace is left on",
    services: REPLACEABLE,
    run: (hosts) => hosts.start("c", { replace: true }),
    cause: /already initialised/,
    unaffected: "ab",
  },
  {
    name: "a node listens on all interfaces without certificates",
    services: ALL,
    run: (hosts) => hosts.start("c", { listen: "0.0.0.0:7000" }),
    cause: /other machines can reach/,
    unaffected: "ab",
  },
  {
    name: "an option is misspelt",
    services: ALL,
    run: (hosts) => hosts.start("c", { folder: "unmounted", initialize: false } as never),
    cause: /Did you mean initialise/,
    unaffected: "ab",
  },
  {
    name: "a node restarts with another state machine",
    services: WITH_MACHINES,
    usual: { machine: journalV1 },
    run: (hosts) => hosts.start("c", { machine: renamedJournal }),
    cause: /journal.*diary/,
    unaffected: "ab",
  },
  {
    name: "a node restarts with changed code of the same version",
    services: WITH_MACHINES,
    usual: { machine: journalV1 },
    run: async (hosts) => {
      await hosts.start("b", { machine: reversedJournal });
      await hosts.use();
      await sleep(COMPARISON_MS);
    },
    cause: /not deterministic/,
  },
  ...OTHER_SETTINGS.flatMap(({ service, config, cause }): Slip[] => {
    const run: Slip["run"] = (hosts) => hosts.start("c", { config });
    const flags = Object.entries(config)
      .map(([name, value]) => `${name} ${value}`)
      .join(" and ");
    const common = { services: [service], run, cause, unaffected: "ab" };
    return [
      { ...common, name: `a node restarts with ${flags}` },
      { ...common, name: `a late founder starts with ${flags}`, founders: "ab" },
    ];
  }),
  {
    name: "a node goes straight to a smaller read quorum",
    services: ["quorum-store"],
    run: (hosts) => hosts.start("c", { config: { read: 1, write: 3 } }),
    cause: /could miss a write/,
    unaffected: "ab",
  },
];
