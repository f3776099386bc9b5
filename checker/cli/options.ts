import { InvalidArgumentError } from "commander";
import {
  type CommonFlags,
  commonOptions,
  type OptionRow,
  type OptionTable,
  positiveIntegerParser,
  positiveNumberParser,
} from "../../impl/cli/command-table.ts";
import { type Consistency, ISOLATION_LEVELS, SESSION_GUARANTEES } from "../history/consistency.ts";
import { MODEL_NAMES } from "../history/models.ts";
import { protectBigIntegers } from "../history/values.ts";
import type { Json } from "../result.ts";
import { MAX_WORKERS } from "../search/validate-options.ts";
import { GUIDES, type Guide } from "../simulate/guide.ts";
import {
  type CheckFlags,
  type ConformFlags,
  type ExploreFlags,
  type FormatName,
  type HistoryFlags,
  type ListFlags,
  type MutantsFlags,
  REPORTERS,
  type ReplayFlags,
  type ReporterName,
  type SearchFlags,
  type SimulateFlags,
  type SourceRange,
  type TestRunner,
  type WorkerFlags,
} from "./flags.ts";

const FORMATS: readonly FormatName[] = ["text", "json", "mermaid", "dot", "itf", "shiviz", "tla"];

export const parseFormat = (text: string): FormatName => {
  const found = FORMATS.find((name) => name === text);
  if (found !== undefined) return found;
  throw new InvalidArgumentError(`Allowed choices are ${FORMATS.join(", ")}.`);
};

export const parseReporter = (text: string): ReporterName => {
  const found = REPORTERS.find((name) => name === text);
  if (found !== undefined) return found;
  throw new InvalidArgumentError(`Allowed choices are ${REPORTERS.join(", ")}.`);
};

const parseSeed = (text: string): number => {
  const value = Number(text);
  if (text.trim() === "" || !Number.isSafeInteger(value) || value < 0)
    throw new InvalidArgumentError("Expected a whole number from 0 to 2^53 - 1.");
  return value;
};

const parseGuide = (text: string): Guide => {
  const found = GUIDES.find((name) => name === text);
  if (found !== undefined) return found;
  throw new InvalidArgumentError(`Allowed choices are ${GUIDES.join(", ")}.`);
};

const parseJsonObject = (text: string): object => {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "object" && value !== null && !Array.isArray(value)) return value;
  } catch {
    // Text that is not JSON gets the same message as JSON of the wrong shape.
  }
  throw new InvalidArgumentError(`Expected a JSON object, for example '{"resourceManagers":3}'.`);
};

const parseWorkerCount = (text: string): number => {
  const value = Number(text);
  if (Number.isInteger(value) && value >= 1 && value <= MAX_WORKERS) return value;
  throw new InvalidArgumentError(`Expected a whole number from 1 to ${MAX_WORKERS}.`);
};

const parsePort = (text: string): number => {
  const value = Number(text);
  if (text.trim() !== "" && Number.isInteger(value) && value >= 0 && value <= 65535) return value;
  throw new InvalidArgumentError("Expected a port from 0 to 65535.");
};

const parseTestRunner = (text: string): TestRunner => {
  if (text === "vitest" || text === "node") return text;
  throw new InvalidArgumentError("Allowed choices are vitest, node.");
};

const parseEngine = (text: string): "compiled" | "reference" => {
  if (text === "compiled" || text === "reference") return text;
  throw new InvalidArgumentError("Allowed choices are compiled, reference.");
};

export const listOptions: OptionTable<ListFlags> = {
  json: { flags: "--json", description: "print one line of JSON for each protocol" },
  ...commonOptions,
};

const hideOption: OptionRow<readonly string[] | undefined> = {
  flags: "--hide <names>",
  description: "leave variables, or fields of them, out of printed runs: --hide network,node.log",
  parse: (text, before = []) => [...before, ...text.split(",").map((name) => name.trim())],
};

const FORMATS_HELP =
  "json; mermaid: a sequence diagram; dot: a graph for Graphviz; itf: for Apalache and Quint; shiviz: a log with vector clocks; tla: a TLA+ module";

const searchOptions: OptionTable<Omit<SearchFlags, keyof CommonFlags>> = {
  states: {
    flags: "--states <n>",
    description: "stop after n states",
    parse: positiveIntegerParser("a whole number of states, at least 1"),
  },
  memory: {
    flags: "--memory <MiB>",
    description: "stop when the search has allocated this much memory",
    parse: positiveNumberParser("a number of MiB above 0"),
  },
  time: {
    flags: "--time <s>",
    description: "stop each target after this many seconds",
    parse: positiveNumberParser("a number of seconds above 0"),
  },
  workers: {
    flags: "--workers <n>",
    description: "search with up to n threads (default: 1); the result is the same",
    parse: parseWorkerCount,
  },
  engine: {
    flags: "--engine <name>",
    description: "compiled (default), or reference, which is slow and simple",
    parse: parseEngine,
  },
  symmetry: {
    flags: "--symmetry",
    description: "treat states that differ only by swapping symmetric ids as one",
  },
};

export const checkOptions: OptionTable<CheckFlags> = {
  property: {
    flags: "--property <name>",
    description: "check only this property; may be repeated",
    parse: (text, before = []) => [...before, text],
  },
  mutant: {
    flags: "--mutant <name>",
    description: "check the mutant with this name instead of the target",
  },
  constants: {
    flags: "--constants <json>",
    description: "give the spec these constants instead of those of the target",
    parse: parseJsonObject,
  },
  all: {
    flags: "--all",
    description: "print a run for every violated property, not only for the first",
  },
  keepGoing: {
    flags: "--keep-going",
    description: "continue after a violation until every property is decided",
  },
  watch: {
    flags: "--watch",
    description: "check again whatever a saved file is part of, until Ctrl-C",
  },
  ...searchOptions,
  compress: {
    flags: "--compress",
    description: "store states in about half the memory; slower, and the result is the same",
  },
  partialOrder: {
    flags: "--partial-order",
    description:
      "take steps that are proven to be independent in one order only; runs need not be the shortest",
  },
  profile: {
    flags: "--profile",
    description: "say which actions and properties took longest, and why",
  },
  checkpoint: {
    flags: "--checkpoint <dir>",
    description:
      "write the search into this folder now and then, and go on from what is there, also after a crash",
  },
  cluster: {
    flags: "--cluster <url>",
    description: "let the workers of this Redis search: redis://HOST:PORT; see quorate worker",
  },
  store: {
    flags: "--store <dir>",
    description: "the folder for the states of a cluster, which all its machines share",
  },
  html: {
    flags: "--html <file>",
    description:
      "draw the first counterexample, or else the results, as a page that opens in a browser",
  },
  format: {
    flags: "--format <name>",
    description: `text (default), or the first counterexample alone on stdout, everything else on stderr. ${FORMATS_HELP}`,
    parse: parseFormat,
  },
  reporter: {
    flags: "--reporter <name>",
    description:
      "report to a CI service. github: annotations (default on GitHub Actions); junit, sarif: a document on stdout, everything else on stderr",
    parse: parseReporter,
  },
  json: {
    flags: "--json",
    description:
      "print one line of JSON for each target on stdout, everything else on stderr; runs are part of it, and are saved, too",
  },
  hide: hideOption,
  hash: { flags: "--hash", description: "add a hash of the set of states to the JSON" },
  ...commonOptions,
};

export const workerOptions: OptionTable<WorkerFlags> = {
  cluster: {
    flags: "--cluster <url>",
    description: "take jobs from this Redis: redis://HOST:PORT",
  },
  store: checkOptions.store,
  memory: {
    flags: "--memory <MiB>",
    description: "memory for comparing states (default: 1024); past it temporary files are used",
    parse: positiveNumberParser("a number of MiB above 0"),
  },
  ...commonOptions,
};

export const simulateOptions: OptionTable<SimulateFlags> = {
  property: checkOptions.property,
  mutant: checkOptions.mutant,
  constants: checkOptions.constants,
  runs: {
    flags: "--runs <n>",
    description: "number of runs (default: 1000)",
    parse: positiveIntegerParser("a whole number of runs, at least 1"),
  },
  depth: {
    flags: "--depth <n>",
    description: "greatest number of actions in a run (default: 100)",
    parse: positiveIntegerParser("a whole number of actions, at least 1"),
  },
  seed: {
    flags: "--seed <n>",
    description: "repeat the runs of this seed (default: random, and printed)",
    parse: parseSeed,
  },
  run: {
    flags: "--run <n>",
    description: "show this run step by step; one that ends in a violation is shortened",
    parse: positiveIntegerParser("the number of a run, at least 1"),
  },
  guide: {
    flags: "--guide <name>",
    description:
      "how steps are chosen. uniform: all alike; rare: prefer actions that were rarely taken; swarm: each run prefers other actions; fresh: prefer states that few runs have visited; mixed (default): each in turn",
    parse: parseGuide,
  },
  time: searchOptions.time,
  memory: {
    flags: "--memory <MiB>",
    description: "memory for known states (default: 128); it affects only the speed",
    parse: positiveNumberParser("a number of MiB above 0"),
  },
  json: checkOptions.json,
  hide: hideOption,
  ...commonOptions,
};

const parseSourceRange = (text: string): SourceRange => {
  const found = /^(.+?)(?::(\d+)(?:-(\d+))?)?$/.exec(text);
  if (found === null)
    throw new InvalidArgumentError("Expected a file, with or without lines: lock.ts:20-35.");
  const [, file, first, last = first] = found;
  return {
    file,
    firstLine: Number(first ?? 1),
    lastLine: Number(last ?? Number.POSITIVE_INFINITY),
  };
};

export const mutantsOptions: OptionTable<MutantsFlags> = {
  auto: {
    flags: "--auto",
    description:
      "generate mutants from the source of guards and effects, and list those that survive",
  },
  at: {
    flags: "--at <file:lines>",
    description:
      "with --auto: mutate only this file, line or range, such as lock.ts:20-35; may be repeated",
    parse: (text, before = []) => [...before, parseSourceRange(text)],
  },
  json: {
    flags: "--json",
    description: "print one line of JSON for each mutant on stdout, with its run, and nothing else",
  },
  ...searchOptions,
  ...commonOptions,
};
export const replayOptions: OptionTable<ReplayFlags> = {
  emitTest: {
    flags: "--emit-test [runner]",
    description:
      "print the run as a test file, everything else on stderr. For vitest, or node (default: vitest where the project has it)",
    parse: parseTestRunner,
  },
  hide: hideOption,
  html: { flags: "--html <file>", description: "draw the run as a page that opens in a browser" },
  format: {
    flags: "--format <name>",
    description: `text (default), or the run alone on stdout, everything else on stderr. ${FORMATS_HELP}`,
    parse: parseFormat,
  },
  ...commonOptions,
};

export const exploreOptions: OptionTable<ExploreFlags> = {
  constants: checkOptions.constants,
  mutant: {
    flags: "--mutant <name>",
    description: "explore the mutant with this name instead of the target",
  },
  port: {
    flags: "--port <n>",
    description: "listen on this port of this machine (0: any free one)",
    parse: parsePort,
  },
  open: { flags: "--open", description: "open the page in the browser" },
  text: { flags: "--text", description: "explore in this terminal, without a browser" },
  ...commonOptions,
};

// The options of the commands that read what programs have recorded.

const CONSISTENCY_NAMES: readonly Consistency[] = [
  "linearizable",
  "sequential",
  ...SESSION_GUARANTEES,
  ...ISOLATION_LEVELS,
];

const parseChoice = <T extends string>(names: readonly T[], text: string): T => {
  const found = names.find((name) => name === text);
  if (found !== undefined) return found;
  throw new InvalidArgumentError(`Allowed choices are ${names.join(", ")}.`);
};

const parseJsonValue = (text: string): { readonly value: Json } => {
  try {
    return { value: JSON.parse(protectBigIntegers(text)) as Json };
  } catch {
    throw new InvalidArgumentError(`Expected a value as JSON, for example 0 or '"text"'.`);
  }
};

export const historyOptions: OptionTable<HistoryFlags> = {
  model: {
    flags: "--model <name>",
    description: `what the store is (default: what its operations speak of): ${MODEL_NAMES.join(", ")}`,
    parse: (text) => parseChoice(MODEL_NAMES, text),
  },
  consistency: {
    flags: "--consistency <name>",
    description: `what it is held to (default: the strongest for its model); may be repeated: ${CONSISTENCY_NAMES.join(", ")}`,
    parse: (text, before = []) => [
      ...before,
      ...text.split(",").map((name) => parseChoice(CONSISTENCY_NAMES, name.trim())),
    ],
  },
  initial: {
    flags: "--initial <json>",
    description:
      "the value of a register, counter or string that nobody has written, or a bank's balances (default for registers: null)",
    parse: parseJsonValue,
  },
  keys: {
    flags: "--keys <style>",
    description:
      "field, or pairs: each value is [key, value], as in Jepsen's tests of independent keys (default: detected)",
    parse: (text) => parseChoice(["field", "pairs"], text),
  },
  time: {
    flags: "--time <s>",
    description: "stop the searches of each file after this many seconds (default: 60)",
    parse: positiveNumberParser("a number of seconds above 0"),
  },
  json: {
    flags: "--json",
    description: "print one line of JSON for each file, with the fields of HistoryResult",
  },
  ...commonOptions,
};

export const conformOptions: OptionTable<ConformFlags> = {
  constants: checkOptions.constants,
  hidden: {
    flags: "--hidden <actions>",
    description:
      "actions of the spec that nobody logs, such as the loss of a message: --hidden lose,timeout",
    parse: (text, before = []) => [...before, ...text.split(",").map((name) => name.trim())],
  },
  maxHidden: {
    flags: "--max-hidden <n>",
    description: "the most hidden actions between two events (default: 2)",
    parse: positiveIntegerParser("a whole number of actions, at least 1"),
  },
  byNode: {
    flags: "--by-node",
    description:
      "only the lines of one node are in order, not those of different nodes: a line says its node",
  },
  eager: {
    flags: "--eager",
    description:
      "follow hidden actions wherever they are possible, and not only where they are needed",
  },
  candidates: {
    flags: "--candidates <n>",
    description: "the most states that the spec may be in at once (default: 4096)",
    parse: positiveIntegerParser("a whole number of states, at least 1"),
  },
  format: {
    flags: "--format <name>",
    description:
      "events (default), or etcd-raft: the trace events of etcd's raft, for the target raft",
    parse: (text) => parseChoice(["events", "etcd-raft"], text),
  },
  json: { flags: "--json", description: "print the result as one line of JSON" },
  ...commonOptions,
};
