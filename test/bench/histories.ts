// npm run bench -- --only histories: `quorate history` and Porcupine on the same files, as whole processes.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { HistoryEvent } from "../../checker/index.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { median } from "./figures.ts";
import { buildGoProgram } from "./go-program.ts";
import { formatTable } from "./table.ts";

const PORCUPINE = "github.com/anishathalye/porcupine@v1.3.1";
const MAIN = resolve(import.meta.dirname, "../../dist/checker/cli/main.js");

interface Workload {
  readonly clients: number;
  readonly operations: number;
  readonly unknownPercent: number;
}

const WORKLOADS: readonly Workload[] = [
  { clients: 10, operations: 10_000, unknownPercent: 5 },
  { clients: 10, operations: 10_000, unknownPercent: 0 },
  { clients: 5, operations: 50_000, unknownPercent: 0 },
];

/** A correct compare-and-set register with five values. A client that timed out continues under a new number, as in Jepsen. */
const generateHistory = ({ clients, operations, unknownPercent }: Workload): HistoryEvent[] => {
  const random = seededRandom(1);
  const events: HistoryEvent[] = [];
  const processes = Array.from({ length: clients }, (_, client) => client);
  const pending = new Map<number, HistoryEvent>();
  let register: number | null = null;
  const execute = (call: HistoryEvent): HistoryEvent => {
    if (call.f === "read") return { ...call, type: "ok", value: register };
    const [expected, next] =
      call.f === "cas" ? (call.value as number[]) : [register, call.value as number];
    if (register !== expected) return { ...call, type: "fail" };
    register = next;
    return { ...call, type: "ok" };
  };
  for (let invoked = 0; invoked < operations || pending.size > 0; ) {
    const client = random(clients);
    const event = pending.get(client);
    if (event?.type === "invoke") {
      const result = execute(event);
      pending.set(client, random(100) < unknownPercent ? { ...event, type: "info" } : result);
    } else if (event) {
      events.push(event);
      pending.delete(client);
      if (event.type === "info") processes[client] += clients;
    } else if (invoked < operations) {
      invoked++;
      const f = ["read", "write", "cas"][random(3)];
      const value = f === "read" ? null : f === "write" ? random(5) : [random(5), random(5)];
      const call = { process: processes[client], type: "invoke" as const, f, value };
      events.push(call);
      pending.set(client, call);
    }
  }
  return events;
};

interface Usage {
  readonly verdict: string;
  readonly cpuSeconds: number;
  readonly mebibytes: number;
}

/** Node cannot ask for the resource usage of a child, so Python's wait4 measures both programs. */
const MEASURE = `
import os, sys
_, _, usage = os.wait4(os.spawnv(os.P_NOWAIT, sys.argv[1], sys.argv[1:]), 0)
print(usage.ru_utime + usage.ru_stime, usage.ru_maxrss / (2**20 if sys.platform == "darwin" else 2**10))`;

const measure = (command: readonly string[]): Usage => {
  const { stdout, stderr, error } = spawnSync("python3", ["-c", MEASURE, ...command], {
    encoding: "utf8",
  });
  if (error) throw error;
  const match = /^(holds|violated|incomplete)\b.*\n(\S+) (\S+)\n$/m.exec(stdout);
  if (!match) throw new Error(`${command.join(" ")} gave no verdict: ${stderr || stdout}`);
  return { verdict: match[1], cpuSeconds: Number(match[2]), mebibytes: Number(match[3]) };
};

const describe = ({ verdict, cpuSeconds, mebibytes }: Usage): string =>
  `${cpuSeconds.toFixed(2)} s, ${mebibytes.toFixed(0)} MiB${verdict === "holds" ? "" : `, ${verdict}`}`;

export const benchHistories = (runs: number): void => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  try {
    const porcupine = buildGoProgram(join(import.meta.dirname, "porcupine.go"), PORCUPINE, folder);
    const file = join(folder, "history.ndjson");
    const commands = [
      [process.execPath, MAIN, "history", file],
      ...(porcupine ? [[porcupine, file]] : []),
    ];
    const rows = WORKLOADS.map((workload) => {
      const name = `${workload.clients} clients, ${workload.operations} operations, ${workload.unknownPercent} % unknown`;
      process.stderr.write(`${name} ...\n`);
      const lines = generateHistory(workload).map((event) => `${JSON.stringify(event)}\n`);
      writeFileSync(file, lines.join(""));
      const rounds = Array.from({ length: runs }, () => commands.map(measure));
      const [ours, theirs] = commands.map((_, i) =>
        median(
          rounds.map((round) => round[i]),
          ({ cpuSeconds }) => cpuSeconds,
        ),
      );
      if (!theirs) return [name, describe(ours), "needs Go", "", ""];
      const ratios = [ours.cpuSeconds / theirs.cpuSeconds, ours.mebibytes / theirs.mebibytes];
      return [name, describe(ours), describe(theirs), ...ratios.map((ratio) => ratio.toFixed(2))];
    });
    console.log(`\nCPU time and peak memory of the whole process; median of ${runs} runs`);
    console.log(
      `${formatTable([["", "Quorate", "Porcupine", "CPU ratio", "memory ratio"], ...rows])}\n`,
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
};
