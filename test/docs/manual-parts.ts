// Divides the manual into parts, each with a budget of words. The budget is for a whole part, and
// not for each page, so that a page that needs another example can take words from its neighbors.
import { posix } from "node:path";
import { allPages } from "./pages.ts";

export interface ManualPart {
  readonly name: string;
  /** Counts the words that readers see. */
  readonly maxWords: number;
  /** Paths from docs/, without ".md". One that ends in a slash stands for the pages in a folder. */
  readonly paths: readonly string[];
}

export const MANUAL_PARTS: readonly ManualPart[] = [
  {
    name: "Start",
    maxWords: 13_796,
    paths: [
      "../README",
      "README",
      "index",
      "playground",
      "tutorials/install",
      "tutorials/first-spec",
      "tutorials/messages",
      "reference/glossary",
      "reference/catalogue",
      "reference/api",
      "reference/platforms",
      "explanation/other-tools",
    ],
  },
  {
    name: "Check a design",
    maxWords: 42_000,
    paths: [
      "how-to/ci",
      "how-to/coding-agents",
      "how-to/connections",
      "how-to/counterexamples",
      "how-to/deadlines",
      "how-to/debugging",
      "how-to/elections",
      "how-to/large-searches",
      "how-to/liveness",
      "how-to/messages",
      "how-to/mutants",
      "how-to/prove",
      "how-to/symbolic",
      "reference/command-line",
      "reference/javascript",
      "reference/language",
      "reference/processes",
      "reference/results",
      "reference/system",
      "reference/tla",
    ],
  },
  {
    name: "Check code",
    maxWords: 26_547,
    paths: [
      "how-to/applications",
      "how-to/async",
      "how-to/conformance",
      "how-to/logs",
      "how-to/porting",
      "how-to/transaction-histories",
      "reference/assumptions",
      "reference/async-fakes",
      "reference/conformance",
      "reference/mappings",
    ],
  },
  { name: "Protocols", maxWords: 85_700, paths: ["protocols/"] },
  {
    name: "Comparisons",
    maxWords: 10_770,
    paths: [
      "explanation/lessons",
      "explanation/shared-architectures",
      "explanation/results/",
      "explanation/tables/",
    ],
  },
  {
    name: "Services",
    maxWords: 29_200,
    paths: [
      "tutorials/replicated-service",
      "how-to/backups",
      "how-to/operations",
      "how-to/replace-a-disk",
      "how-to/run-a-system",
      "how-to/state-machines",
      "reference/command-line-services",
      "reference/implementations",
      "reference/libraries",
      "reference/storage",
      "reference/services/",
    ],
  },
  {
    name: "Write a protocol",
    maxWords: 10_800,
    paths: [
      "tutorials/implement-a-protocol",
      "how-to/change-an-implementation",
      "reference/kit",
      "reference/plans",
      "explanation/testing-implementations",
    ],
  },
  {
    name: "Internals",
    maxWords: 19_300,
    paths: [
      "explanation/architecture",
      "explanation/contributing",
      "explanation/how-the-checker-works",
      "explanation/maintaining",
      "explanation/performance",
    ],
  },
  {
    name: "Releases",
    maxWords: 14_200,
    paths: ["compatibility", "explanation/changelog", "how-to/upgrade"],
  },
];

const isAt = (page: string, path: string): boolean => {
  const fromTop = posix.join("docs", path);
  return path.endsWith("/") ? page.startsWith(fromTop) : page === `${fromTop}.md`;
};

export const listPartPages = ({ paths }: ManualPart): string[] =>
  allPages.filter((page) => paths.some((path) => isAt(page, path)));
