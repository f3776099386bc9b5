// The table of the checker's commands: usage, help text and options. Each command's code is
// imported only when it runs, so that `--help` stays fast.
import { type CommandRow, commonOptions } from "../../impl/cli/command-table.ts";
import { tuneForSearch } from "../../impl/cli/v8-flags.ts";
import type {
  CheckFlags,
  ConformFlags,
  ExploreFlags,
  HistoryFlags,
  ListFlags,
  MutantsFlags,
  ProveFlags,
  ReplayFlags,
  SimulateFlags,
  WorkerFlags,
} from "./flags.ts";
import type { InitFlags } from "./init-command.ts";
import {
  checkOptions,
  conformOptions,
  exploreOptions,
  historyOptions,
  listOptions,
  mutantsOptions,
  proveOptions,
  replayOptions,
  simulateOptions,
  workerOptions,
} from "./options.ts";

const TARGETS_HELP = `Targets:
  protocol                 the default instances of your spec of that name, or a built-in one
  protocol/instance        one instance of that protocol
  path/to/spec.ts          every instance that the file exports
  path/to/spec.ts#export   one exported instance, or a spec function with --constants
  ./path/to/folder         the default instances of all spec files in the folder
  catalogue/protocol       a built-in protocol, even if a spec of yours has its name
  catalogue                every protocol in the catalogue`;

export const list: CommandRow<ListFlags> = {
  usage: "list [target...]",
  description: "list protocols, or the instances, properties and mutants of a target",
  helpText: `${TARGETS_HELP}

Without a target, it lists your project's specs, or the catalogue if there are none.
A common name, such as 2pc, mvcc or write-skew, lists the built-in specs on that topic.

Examples:
  quorate list
  quorate list 2pc
  quorate list ./specs
  quorate list --json | jq -r '.instances[].target'`,
  options: listOptions,
  load: async () => (await import("./list-command.ts")).listCommand,
};

export const check: CommandRow<CheckFlags> = {
  usage: "check [target...]",
  description: "check the properties of specs in every reachable state",
  helpText: `${TARGETS_HELP}

Examples:
  quorate check --quick
  quorate check two-phase-commit/3
  quorate check two-phase-commit --constants resourceManagers=4
  quorate check two-phase-commit/3 --property consistent --property deadlock
  quorate check specs/mine.ts#small --time 60 --json
  quorate check ./payments.scenario.ts

A file named *.scenario.ts holds scenarios of quorate/async, which check ordinary async code.
Without a target, it checks your project's specs and scenarios, or the catalogue if there are none,
and omits the traces of expected violations. On a terminal, the whole catalogue is shown with one
line for each protocol. With several targets, the last line counts those whose result is as expected.

Exit status (the first that applies to any target):
  2  an error in a spec or in the arguments
  1  an unexpected verdict, unexpected counts, or a warning with --fail-on-warnings
  3  incomplete: something is not decided, usually after a limit or Ctrl-C
  0  every result is as expected`,
  options: checkOptions,
  load: async () => {
    const { checkCommand } = await import("./check-command.ts");
    return async (targets, flags) => {
      // V8 is tuned once the targets are loaded, or the TypeScript loader would start slowly.
      if (!flags.watch || flags.quick)
        return checkCommand(targets, flags, async (all) => tuneForSearch(all));
      const { watchCommand } = await import("./watch/watch-command.ts");
      return watchCommand(targets, flags, process.cwd());
    };
  },
};

export const worker: CommandRow<WorkerFlags> = {
  usage: "worker",
  description: "run a worker for check --cluster, until Ctrl-C",
  helpText: `Start one worker per core, in a copy of the project. Workers can join or be killed at any time.
It needs the packages bullmq, ioredis and @duckdb/node-api.

Example:
  quorate worker --cluster redis://localhost:6379 --store ./states &
  quorate check two-phase-commit/8 --cluster redis://localhost:6379 --store ./states`,
  options: workerOptions,
  load: async () => (await import("./worker-command.ts")).workerCommand,
};

export const simulate: CommandRow<SimulateFlags> = {
  usage: "simulate [target...]",
  description: "check random runs of a spec that is too large to check exhaustively",
  helpText: `${TARGETS_HELP}

In each state, a run checks all enabled steps and then takes one at random. A run that ends in a
violation is shrunk before it is printed. The same seed gives the same runs. The printed number of
states is an estimate.

Examples:
  quorate simulate raft/3-2-1-2-crashes --runs 100000
  quorate simulate paxos/3-2-4 --seed 7 --depth 50 --guide rare --time 60
  quorate simulate two-phase-commit/8 --seed 7 --run 3

Exit status (the first that applies to any target):
  2  an error in a spec or in the arguments
  1  an unexpected violation
  3  no violation was found (which does not prove that there is none)
  0  the expected violation was found`,
  options: simulateOptions,
  load: async () => (await import("./simulate-command.ts")).simulateCommand,
};

export const prove: CommandRow<ProveFlags> = {
  usage: "prove [target...]",
  description: "prove invariants for every number of nodes (experimental)",
  helpText: `${TARGETS_HELP}

It proves invariants and step properties for all values of the instance's whole-number constants.
It proves a refinement if --property names it.
It does not cover deadlock, liveness, database or queue.
A protocol's name selects its built-in proofs, or its instances with the option proof, if it has any.
Otherwise, and for a common name such as 2pc, it selects the proof of the spec that the code follows.
It needs the package z3-solver.

Examples:
  quorate prove two-phase-commit
  quorate prove election.ts#three --property oneLeader --time 60

Exit status (the first that applies to any target):
  2  an error in a spec or in the arguments, or code that cannot be translated
  1  violated: a run of some size breaks a property or a lemma
  3  unproved: there is neither a proof nor such a run
  0  proved`,
  options: proveOptions,
  load: async () => (await import("./prove-command.ts")).proveCommand,
};

export const mutants: CommandRow<MutantsFlags> = {
  usage: "mutants [target...]",
  description: "check that the properties catch deliberate bugs (mutants)",
  helpText: `${TARGETS_HELP}

Examples:
  quorate mutants
  quorate mutants two-phase-commit
  quorate mutants --auto ./lock.ts
  quorate mutants --auto paxos --at paxos.ts:146-159 --states 500000

A mutant is a copy of an instance with a deliberate bug. It is killed if it breaks the properties
that it declares.

With --auto, mutants are generated from the source, and one is killed if it changes the verdict of
an instance. Each search stops at 200000 states unless --states sets another limit. A mutant that
reaches a limit is undecided.

Exit status:
  0  every mutant was killed
  1  a mutant survived, or did not fail in the way that it declares
  2  an error in a spec or in the arguments
  3  incomplete: stopped by a limit or Ctrl-C`,
  options: mutantsOptions,
  load: async () => tuneForSearch((await import("./mutants-command.ts")).mutantsCommand),
};

export const replay: CommandRow<ReplayFlags> = {
  usage: "replay <trace.json> [target]",
  description: "replay a saved trace, to see whether the spec still allows it",
  helpText: `The file is a trace saved by check, or the output of check --json or simulate --json, whose first
trace is used. A trace records where its spec is. If the spec has moved, pass its file as the
target. To try a fix, name its instance: path/to/spec.ts#export or spec/instance.

Examples:
  quorate replay .quorate/two-phase-commit-3.consistent.trace.json
  quorate replay lock-2.mutualExclusion.trace.json ./lock.ts

Exit status:
  0  confirmed: the spec still behaves as in the trace
  1  refuted: the spec no longer behaves that way
  2  an error in the file or in the arguments`,
  options: replayOptions,
  load: async () => (await import("./replay-command.ts")).replayCommand,
};

export const explore: CommandRow<ExploreFlags> = {
  usage: "explore <target>",
  description: "step through a spec by hand, in the browser",
  helpText: `${TARGETS_HELP}
  run.trace.json           a saved trace; exploration starts at its last state

The page is served on localhost only. Its URL records the steps taken so far.

Examples:
  quorate explore two-phase-commit/3
  quorate explore ./lock.ts#two --open
  quorate explore .quorate/two-phase-commit-2.consistent.trace.json --text`,
  options: exploreOptions,
  load: async () => (await import("./explore/explore-command.ts")).exploreCommand,
};

export const init: CommandRow<InitFlags> = {
  usage: "init [folder]",
  description: "add an example spec, its test and a CI job to an existing project",
  helpText: `The default folder is specs, or protocols with --implementation. Existing files are never overwritten.

--implementation takes two-phase-commit, three-phase-commit, paxos, multi-paxos, raft, quorum-store
or primary-backup.

Examples:
  quorate init
  quorate init protocols
  quorate init --system
  quorate init --from outbox
  quorate init --from raft --implementation
  quorate init --app src/server.ts`,
  options: {
    system: {
      flags: "--system",
      description: "start with nodes that send each other messages, and not with a lock",
    },
    app: {
      flags: "--app <file>",
      description: "write only a scenario that looks for races in the server that this file starts",
    },
    from: {
      flags: "--from <protocol>",
      description: "copy this spec from the catalogue, with its instances and mutants",
    },
    implementation: {
      flags: "--implementation",
      description:
        "with --from: copy the protocol's implementation, with its spec, mapping, conformance plan and test",
    },
    ...commonOptions,
  },
  load: async () => (await import("./init-command.ts")).initCommand,
};

// The commands that check what a real program recorded.

export const history: CommandRow<HistoryFlags> = {
  usage: "history <file...>",
  description:
    "check a history of client operations for linearizability, isolation levels and more",
  helpText: `A file holds JSON events, or is Jepsen's history.edn, history.txt or jepsen.log. Use "-" for stdin.
  {"process":1,"type":"invoke","f":"write","key":"x","value":1}
  {"process":1,"type":"ok","f":"write","key":"x","value":1}
An operation completes with the type ok (it took effect), fail (it did not) or info (unknown).

Examples:
  quorate history run.ndjson
  quorate history store/latest/history.edn --consistency snapshot-isolation
  quorate history run.ndjson --consistency sequential --consistency read-your-writes --json

Exit status (the first that applies to any file):
  2  an error in the arguments or in a file, or too little memory; other files are still checked
  1  a consistency model is violated; the operations involved are printed
  3  incomplete: a search ran out of time, or no operation succeeded
  0  the histories satisfy every consistency model that was checked`,
  options: historyOptions,
  load: async () => tuneForSearch((await import("./history-command.ts")).historyCommand),
};

export const conform: CommandRow<ConformFlags> = {
  usage: "conform <target> [log...]",
  description: "check the log of a program, or random runs of a protocol, against a spec",
  helpText: `The target must be one instance: protocol/instance, path/to/spec.ts#export, or a protocol with
--constants. Each line of a log is a JSON event that names an action of the spec, and may include
any part of the state:
  {"does":"rmPrepare","args":{"rm":"rm1"}}
  {"does":"tmCommit","after":{"tm":{"state":"committed"}}}
Other fields, and lines without "does" or any state, belong to your logger and are ignored. If the
nodes have no common clock, pass one file per node. Use "-" for stdin.

With --simulate, the target is an implementation, such as raft, or a file that exports a
conformance plan. A run that diverges is shrunk, and printed with the command that replays it.

Examples:
  quorate conform two-phase-commit/3 run.ndjson
  quorate conform raft-disk run.ndjson --constants servers=a+b+c
  quorate conform two-phase-commit/3 run.ndjson --split-by txn --complete
  quorate conform two-phase-commit/3 tm.ndjson rm1.ndjson rm2.ndjson rm3.ndjson
  quorate conform ./lock.ts#two run.ndjson --hidden lose
  quorate conform raft trace.ndjson --format etcd-raft
  quorate conform raft --simulate --nodes 5 --runs 100

Exit status:
  0  the log, or every run, conforms to the spec
  1  it diverges; the line, the steps before it and the reason are printed
  2  an error in the log, the spec or the arguments
  3  inconclusive: a limit was reached, or nothing was matched`,
  options: conformOptions,
  load: async () => (await import("./conform-command.ts")).conformCommand,
};
