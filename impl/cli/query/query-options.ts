// The options of `quorate query`.
import { InvalidArgumentError } from "commander";
import { STRATEGIES, type StrategyName } from "../../services/queries/strategy-name.ts";
import { type CommonFlags, common, type OptionTable } from "../command-table.ts";

export interface QueryFlags extends CommonFlags {
  readonly tables?: string;
  readonly site?: string;
  readonly strategy?: StrategyName;
  readonly explain?: true;
  readonly json?: true;
}

const strategy = (text: string): StrategyName => {
  const found = STRATEGIES.find((name) => name === text);
  if (found !== undefined) return found;
  throw new InvalidArgumentError(`Allowed choices are ${STRATEGIES.join(", ")}.`);
};

export const queryOptions: OptionTable<QueryFlags> = {
  ...common,
  tables: {
    flags: "--tables <file>",
    says: "the tables, as JSON or as a TypeScript module that exports them",
  },
  site: {
    flags: "--site <name>",
    says: "the site that needs the answer (default: that of the first fragment)",
  },
  strategy: {
    flags: "--strategy <name>",
    says: `${STRATEGIES.join(", ")} (default: what moves the fewest bytes)`,
    parse: strategy,
  },
  explain: {
    flags: "--explain",
    says: "show what runs where, and the bytes that move, instead of the answer",
  },
  json: { flags: "--json", says: "print the answer, its plan and its steps as JSON" },
};
