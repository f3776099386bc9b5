// Compares the writes per second with those of the previous release. Both clusters stay up, and are
// loaded alternately, so that other work on the machine affects them equally.
import { buildRelease } from "../../impl/processes/build-release.ts";
import { formatTable } from "../table.ts";
import { readCpuTime } from "./measure.ts";
import { createNodeStarter, OWN_PACKAGE } from "./quorate.ts";
import { KEYS, sum } from "./service.ts";
import { STORES, type Store, startStore, writeWhile } from "./stores.ts";

const WARM_UP_WRITES = 20_000;
const TURNS = 30;

const measureAlternately = async (stores: readonly Store[], seconds: number) => {
  for (const store of stores) {
    await writeWhile((count) => count < KEYS, store.add);
    await writeWhile(
      (count) => count < WARM_UP_WRITES,
      (i) => store.update(i % KEYS),
    );
  }
  const totals = stores.map((store) => ({ store, writes: 0, ms: 0, cpu: 0 }));
  for (let turn = 0; turn < TURNS; turn++)
    for (const total of turn % 2 === 0 ? totals : totals.toReversed()) {
      const { processes, update } = total.store;
      const [startedAt, cpuBefore] = [performance.now(), sum(processes.map(readCpuTime))];
      const hasTime = () => performance.now() - startedAt < 1_000 * seconds;
      total.writes += await writeWhile(hasTime, (i) => update(i % KEYS));
      total.ms += performance.now() - startedAt;
      total.cpu += sum(processes.map(readCpuTime)) - cpuBefore;
    }
  return totals.map(({ writes, ms, cpu }) => ({ rate: (1_000 * writes) / ms, cpu: cpu / writes }));
};

/** Measures the services for which `services/release/NAME` contains `only`. */
export const benchAgainstRelease = async (
  only: string,
  seconds: number,
  createFolder: () => string,
  release?: string,
): Promise<void> => {
  const rows = [["", "writes a second", "of the release's", "CPU µs", "of the release's"]];
  for (const name of STORES.filter((name) => `services/release/${name}`.includes(only))) {
    process.stderr.write(`services/release/${name} ...\n`);
    const stores: Store[] = [];
    try {
      for (const root of [OWN_PACKAGE, release ?? buildRelease("package")])
        stores.push(await startStore(name, root, createFolder(), createNodeStarter(root)));
      const [own, old] = await measureAlternately(stores, seconds);
      const format = (figure: "rate" | "cpu") => [
        own[figure].toFixed(0),
        (own[figure] / old[figure]).toFixed(2),
      ];
      rows.push([name, ...format("rate"), ...format("cpu")]);
    } finally {
      await Promise.all(stores.map((store) => store.stop()));
    }
  }
  if (rows.length > 1) console.log(`\n${formatTable(rows)}`);
};
