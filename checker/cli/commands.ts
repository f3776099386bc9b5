import { type CommandRow, type CommonFlags, commonOptions } from "../../impl/cli/command-table.ts";
import { tuneForSearch } from "../../impl/cli/v8-flags.ts";
import type {
  CheckFlags,
  ConformFlags,
  ExploreFlags,
  HistoryFlags,
  ListFlags,
  MutantsFlags,
  ReplayFlags,
  SimulateFlags,
  WorkerFlags,
} from "./flags.ts";
import {
  checkOptions,
  conformOptions,
  exploreOptions,
  historyOptions,
  listOptions,
  mutantsOptions,
  replayOptions,
  simulateOptions,
  workerOptions,
} from "./options.ts";

const TARGETS_HELP = `A target is one of these:
  protocol                 the default instances of a protocol of the catalogue
  protocol/instance        one of them
  path/to/spec.ts          every instance that the file exports
  path/to/spec.ts#export   one instance, or a spec function with --constants
  ./path/to/folder         the default instances of all files in the folder
  catalogue                the whole catalogue`;

export const list: CommandRow<ListFlags> = {
  usage: "list [target...]",
  description:
    "list what there is: protocols, and how they run; of a target its instances, properties and mutants",
  helpText: `${TARGETS_HELP}

Without a target, the specs of your project are listed, or else the catalogue.

Examples:
  quorate list
  quorate list ./specs
  quorate list --json | jq -r '.instances[].target'`,
  options: listOptions,
  load: async () => (await import("./list-command.ts")).listCommand,
};

export const check: CommandRow<CheckFlags> = {
  usage: "check [target...]",
  description: "check specs exhaustively (default: those of your project, or the catalogue)",
  helpText: `${TARGETS_HELP}

Examples:
  quorate check two-phase-commit/3
  quorate check two-phase-commit --constants '{"resourceManagers":4}'
  quorate check two-phase-commit/3 --property consistent --property deadlock
  quorate check specs/mine.ts#small --time 60 --json

Without a target, the runs of expected violations are left out, and the last line counts the targets with the expected
result.

Exit status, the first that applies to any target:
  2  an error in the spec or the call
  1  an unexpected verdict, or unexpected counts
  3  incomplete: stopped by a limit or Ctrl-C
  0  everything is as expected`,
  options: checkOptions,
  load: async () => {
    const { checkCommand } = await import("./check-command.ts");
    return tuneForSearch(async (targets, flags) => {
      if (!flags.watch) return checkCommand(targets, flags);
      const { watchCommand } = await import("./watch/watch-command.ts");
      return watchCommand(targets, flags, process.cwd());
    });
  },
};

export const worker: CommandRow<WorkerFlags> = {
  usage: "worker",
  description: "do the jobs of check --cluster, until Ctrl-C",
  helpText: `Start one for each core, in a copy of the project. A worker may join or be killed at any time.
It needs three packages: npm install bullmq ioredis @duckdb/node-api

Example:
  quorate worker --cluster redis://localhost:6379 --store ./states &
  quorate check two-phase-commit/8 --cluster redis://localhost:6379 --store ./states`,
  options: workerOptions,
  load: async () => (await import("./worker-command.ts")).workerCommand,
};

export const simulate: CommandRow<SimulateFlags> = {
  usage: "simulate [target...]",
  description: "check random runs, for specs with too many states to explore",
  helpText: `${TARGETS_HELP}

In each state of a run all possible steps are checked, and a random one is taken. A run that ends in a violation is
shortened before it is shown. The same seed gives the same runs. The printed number of states is an estimate.

Examples:
  quorate simulate raft/3-2-1-2-crashes --runs 100000
  quorate simulate paxos/3-2-4 --seed 7 --depth 50 --guide rare --time 60
  quorate simulate two-phase-commit/8 --seed 7 --run 3

Exit status, the first that applies to any target:
  2  an error in the spec or the call
  1  an unexpected violation
  3  no violation found, which proves nothing
  0  the expected violation was found`,
  options: simulateOptions,
  load: async () => (await import("./simulate-command.ts")).simulateCommand,
};

export const mutants: CommandRow<MutantsFlags> = {
  usage: "mutants [target...]",
  description: "check that every mutant is killed: its mistake is found as it says",
  helpText: `${TARGETS_HELP}

Examples:
  quorate mutants
  quorate mutants two-phase-commit
  quorate mutants --auto ./lock.ts
  quorate mutants --auto paxos --at paxos.ts:110-125 --states 500000

With --auto, a mutant is killed if it changes the verdict of an instance. Each search stops at 200000 states, unless
--states gives another limit. A mutant that reaches a limit is undecided.

Exit status:
  0  every mutant is killed as it says
  1  some mutant is not
  2  an error in a spec or the call
  3  incomplete: stopped by a limit or Ctrl-C`,
  options: mutantsOptions,
  load: async () => tuneForSearch((await import("./mutants-command.ts")).mutantsCommand),
};

export const replay: CommandRow<ReplayFlags> = {
  usage: "replay <trace.json> [target]",
  description: "repeat a saved run with the reference engine",
  helpText: `The file is a run saved by check, or a line of check --json or simulate --json, of which the first run is used. It names
its spec. If that has moved, give the new place as the target: path/to/spec.ts, with or without #export.

Examples:
  quorate replay .quorate/two-phase-commit-3.consistent.trace.json
  quorate replay lock-2.mutualExclusion.trace.json ./lock.ts

Exit status:
  0  the run is confirmed
  1  it is refuted: the spec no longer does this
  2  an error in the file or the call`,
  options: replayOptions,
  load: async () => (await import("./replay-command.ts")).replayCommand,
};

export const explore: CommandRow<ExploreFlags> = {
  usage: "explore <target>",
  description: "step through a spec by hand, in the browser",
  helpText: `${TARGETS_HELP}
  run.trace.json           a saved run: its steps are taken first

The page is served on this machine alone. Its address names the steps that were taken.

Examples:
  quorate explore two-phase-commit/3
  quorate explore ./lock.ts#two --open
  quorate explore .quorate/two-phase-commit-2.consistent.trace.json --text`,
  options: exploreOptions,
  load: async () => (await import("./explore/explore-command.ts")).exploreCommand,
};

export const init: CommandRow<CommonFlags> = {
  usage: "init [folder]",
  description: "write a first protocol into an existing project, with its test and a CI job",
  helpText: `The folder is specs unless you name another. Files that exist are kept.

Examples:
  quorate init
  quorate init protocols`,
  options: commonOptions,
  load: async () => (await import("./init-command.ts")).initCommand,
};

// The commands that read what programs have recorded.

export const history: CommandRow<HistoryFlags> = {
  usage: "history <file...>",
  description:
    "decide whether what clients saw of a store keeps its promise: linearizability, isolation levels and others",
  helpText: `A file holds events as JSON, or is Jepsen's history.edn, history.txt or jepsen.log. "-" is the standard input.
  {"process":1,"type":"invoke","f":"write","key":"x","value":1}
  {"process":1,"type":"ok","f":"write","key":"x","value":1}
The type of what came back is ok (it happened), fail (it did not) or info (nobody knows).

Examples:
  quorate history run.ndjson
  quorate history store/latest/history.edn --consistency snapshot-isolation
  quorate history run.ndjson --consistency sequential --consistency read-your-writes --json

Exit status, the first that applies to any file:
  2  an error in the call, or in a file; the other files are still checked
  1  a promise is broken: the operations that show it are drawn
  3  incomplete: a search ran out of time, or no operation succeeded
  0  every promise holds`,
  options: historyOptions,
  load: async () => tuneForSearch((await import("./history-command.ts")).historyCommand),
};

export const conform: CommandRow<ConformFlags> = {
  usage: "conform <target> <log...>",
  description: "hold the log of a program, in any language, against a spec",
  helpText: `The target is one instance: protocol/instance, path/to/spec.ts#export, or a protocol with --constants. A log holds one event
a line, as JSON: what the program did, by the spec's names, and as much of the state as it likes to say.
  {"does":"rmPrepare","args":{"rm":"rm1"}}
  {"does":"tmCommit","after":{"tm":{"state":"committed"}}}
Give each node's log as a file of its own where the nodes have no common clock. "-" is the standard input.

Examples:
  quorate conform two-phase-commit/3 run.ndjson
  quorate conform two-phase-commit/3 tm.ndjson rm1.ndjson rm2.ndjson rm3.ndjson
  quorate conform ./lock.ts#two run.ndjson --hidden lose
  quorate conform raft trace.ndjson --format etcd-raft

Exit status:
  0  the spec can follow the whole log
  1  it cannot: the line, the run up to there, and why
  2  an error in the log, the spec or the call
  3  inconclusive: a limit was reached, or nothing was matched`,
  options: conformOptions,
  load: async () => (await import("./conform-command.ts")).conformCommand,
};
