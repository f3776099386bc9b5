// Grows each service until one of its nodes pauses for as long as its shortest default timeout.
import { readCpuTime } from "./measure.ts";
import { startProbedNode, watchPauses } from "./pause-probe.ts";
import { OWN_PACKAGE } from "./quorate.ts";
import { sum } from "./service.ts";
import { STORES, type Store, type StoreName, startStore, writeWhile } from "./stores.ts";

const SIZES = [50_000, 100_000, 250_000, 500_000, 1_000_000, 2_000_000, 4_000_000];

/** The timeouts of an election, of a retry, and of a vote. */
const TIMEOUTS_MS: Record<StoreName, number> = {
  raft: 150,
  "quorum-store": 150,
  "two-phase-commit": 500,
};

/** After each size is reached, existing keys get this many writes. */
const UPDATES = 20_000;

const growStore = async (name: StoreName, { processes, add, update }: Store): Promise<void> => {
  const longestMs = processes.map(() => 0);
  for (const [i, node] of processes.entries())
    watchPauses(node, (ms) => {
      longestMs[i] = Math.max(longestMs[i], ms);
    });
  const measureCpu = async (writes: number, write: Store["add"]): Promise<string> => {
    const before = sum(processes.map(readCpuTime));
    await writeWhile((count) => count < writes, write);
    return ((sum(processes.map(readCpuTime)) - before) / writes).toFixed(0);
  };
  for (const [step, size] of SIZES.entries()) {
    const previous = SIZES[step - 1] ?? 0;
    longestMs.fill(0);
    const addCpu = await measureCpu(size - previous, (i) => add(previous + i));
    const updateCpu = await measureCpu(UPDATES, (i) => update(Math.floor((i * size) / UPDATES)));
    console.log(
      `${name}, up to ${size.toLocaleString("en")}: the nodes' longest pauses are ${longestMs.join(", ")} ms; ` +
        `CPU µs: ${addCpu} to add, ${updateCpu} to update`,
    );
    // The first size includes compiling the code, which has nothing to do with the size.
    if (step > 0 && Math.max(...longestMs) >= TIMEOUTS_MS[name])
      return console.log(`${name} has reached its timeout of ${TIMEOUTS_MS[name]} ms`);
  }
};

/** This takes long, so it runs only if `only` is `services/pauses`, or `services/pauses/NAME`. */
export const benchPauses = async (only: string, createFolder: () => string): Promise<void> => {
  for (const name of STORES) {
    if (only !== "services/pauses" && only !== `services/pauses/${name}`) continue;
    const store = await startStore(name, OWN_PACKAGE, createFolder(), startProbedNode);
    await growStore(name, store).finally(store.stop);
  }
};
