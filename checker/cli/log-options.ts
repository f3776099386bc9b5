// The options of the commands that read what programs have recorded.
import { InvalidArgumentError } from "commander";
import {
  type CommonFlags,
  commonOptions,
  type OptionTable,
  positiveIntegerParser,
  positiveNumberParser,
} from "../../impl/cli/command-table.ts";
import { type Consistency, ISOLATION_LEVELS, SESSION_GUARANTEES } from "../history/consistency.ts";
import type { KeyStyle } from "../history/input/read-history.ts";
import { MODEL_NAMES, type Model } from "../history/models.ts";
import { protectBigIntegers } from "../history/values.ts";
import type { Json } from "../result.ts";
import { checkOptions } from "./options.ts";

export interface HistoryFlags extends CommonFlags {
  readonly model?: Model;
  readonly consistency?: readonly Consistency[];
  /** In an object, since it may be null. */
  readonly initial?: { readonly value: Json };
  readonly keys?: KeyStyle;
  readonly time?: number;
  readonly json?: true;
}

export interface ConformFlags extends CommonFlags {
  readonly constants?: object;
  readonly hidden?: readonly string[];
  readonly maxHidden?: number;
  readonly byNode?: true;
  readonly eager?: true;
  readonly candidates?: number;
  readonly format?: "events" | "etcd-raft";
  readonly json?: true;
}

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
