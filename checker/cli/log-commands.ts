// The commands that read what programs have recorded.

import type { CommandRow } from "../../impl/cli/command-table.ts";
import { tuneForSearch } from "../../impl/cli/v8-flags.ts";
import {
  type ConformFlags,
  conformOptions,
  type HistoryFlags,
  historyOptions,
} from "./log-options.ts";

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
