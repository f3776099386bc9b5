// The README's headline figures, read from the tables of the performance page.
import { textOf } from "./pages.ts";

const PAGE = "docs/explanation/performance.md";

/** Reads a cell of the first table in a section that has this row and this column. */
const readCell = (section: string, row: string, column: string): string => {
  const text = textOf(PAGE)
    .split(/^#+ /m)
    .find((part) => part.startsWith(`${section}\n`));
  for (const table of text?.match(/(^\|.*\n)+/gm) ?? []) {
    const [headings, ...rows] = table.split("\n").map((line) => line.split(/ *\| */).slice(1));
    const cell = rows.find(([label]) => label === row)?.[headings.indexOf(column)];
    if (cell !== undefined) return cell;
  }
  throw new Error(`"${section}" in ${PAGE} has no table with row "${row}" and column "${column}".`);
};

export const formatHeadlineFigures = (): string => {
  const rate = (column: string) =>
    readCell("Speed of a search", "8", column).replace(" M", " million");
  const raft = (column: string) => readCell("Memory", "raft/3-2-1-2-crashes", column);
  const realistic = (row: string) => readCell("Realistic models", row, "transitions per second");
  const voting = realistic("voting, with guards over quorums");
  const symmetric = realistic("a replicated log, with ordered channels and symmetry");
  const logs = readCell("Specs with logs", "replicas with logs of records", "states per second");
  const paxos = (column: string) => readCell("The symbolic engine", "Paxos, 5 acceptors", column);
  return `- On one thread, two-phase commit is checked at ${rate("Quorate")} transitions per second. SPIN checks the same model at ${rate("SPIN 6.5.2")}.
- That is the best case. Three models written without tuning run at ${symmetric} to ${voting} transitions per second, including startup.
- Logs are the slow case: a model whose steps read whole lists of records runs at ${logs} states per second.
- Larger specs are slower: Raft with three servers and crashes has ${raft("states")} states. Its search takes ${raft("seconds")} seconds, and ${raft("bytes per state")} bytes per state.
- The optional symbolic engine, which handles sets of states at once, verifies the ${paxos("states")} states of Paxos with five acceptors in ${paxos("seconds")} seconds.

These figures are from virtual machines with two cores. [Performance](${PAGE}) has the methods and the hardware.
`;
};
