import { closeSync, existsSync, fdatasyncSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { Process } from "../../impl/processes/processes.ts";
import { type Load, type Service, sum } from "./service.ts";

export interface Measurement {
  /** Operations per second. */
  readonly rate: number;
  readonly p50: number;
  readonly p99: number;
  /** CPU microseconds per operation, summed over all nodes. It is available only on Linux. */
  readonly cpu: number;
  /** Log syncs per second, summed over all nodes. */
  readonly syncs: number;
  readonly failed: number;
}

/** Microseconds that a process has used; a tick is a hundredth of a second. */
export const readCpuTime = ({ child }: Process): number => {
  const path = `/proc/${child.pid}/stat`;
  if (!existsSync(path)) return Number.NaN;
  const fields = readFileSync(path, "utf8").split(") ")[1].split(" ");
  return (Number(fields[11]) + Number(fields[12])) * 10_000;
};

export const measure = async (service: Service, load: Load): Promise<Measurement> => {
  const syncsBefore = await service.syncs();
  const cpuBefore = sum(service.processes.map(readCpuTime));
  const { times, failed, seconds } = await service.runLoad(load);
  const cpu = (sum(service.processes.map(readCpuTime)) - cpuBefore) / times.length;
  const syncs = ((await service.syncs()) - syncsBefore) / seconds;
  const sorted = Float64Array.from(times).sort();
  const percentile = (part: number) => sorted[Math.floor(sorted.length * part)] ?? Number.NaN;
  return {
    rate: times.length / seconds,
    p50: percentile(0.5),
    p99: percentile(0.99),
    cpu,
    syncs,
    failed,
  };
};

/** Counts how often per second one process can append 200 bytes to a file and sync it. */
export const measureDiskSyncs = (folder: string): number => {
  const file = openSync(join(folder, "sync"), "w");
  const record = Buffer.alloc(200, 1);
  const begin = performance.now();
  let count = 0;
  for (; performance.now() - begin < 1_000; count++) {
    writeSync(file, record);
    fdatasyncSync(file);
  }
  closeSync(file);
  return count;
};
