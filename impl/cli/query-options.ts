// The options of `quorate query`.
import { InvalidArgumentError } from "commander";
import { STRATEGIES, type StrategyName } from "../services/queries/strategies.ts";
import { type CommonFlags, commonOptions, type OptionTable } from "./command-table.ts";

export interface QueryFlags extends CommonFlags {
  readonly tables?: string;
  readonly site?: string;
  readonly strategy?: StrategyName;
  readonly explain?: true;
  readonly json?: true;
}

const parseStrategy = (text: string): StrategyName => {
  const found = STRATEGIES.find((name) => name === text);
  if (found !== undefined) return found;
  throw new InvalidArgumentError(`Allowed choices are ${STRATEGIES.join(", ")}.`);
};

export const queryOptions: OptionTable<QueryFlags> = {
  ...commonOptions,
  tables: {
    flags: "--tables <file>",
    description: "the tables, as JSON or as a TypeScript module that exports them",
  },
  site: {
    flags: "--site <name>",
    description: "the site that receives the answer (default: the site of the first fragment)",
  },
  strategy: {
    flags: "--strategy <name>",
    description: `${STRATEGIES.join(", ")} (default: the one that moves the fewest bytes)`,
    parse: parseStrategy,
  },
  explain: {
    flags: "--explain",
    description: "instead of the answer, show what runs at each site and how many bytes move",
  },
  json: { flags: "--json", description: "print the answer, its plan and its steps as JSON" },
};
