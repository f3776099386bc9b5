import { once } from "node:events";
import { SpecError } from "../../specs/language/spec-error.ts";
import { startClusterWorker } from "../engines/cluster/cluster-worker.ts";
import { escapeControlCharacters } from "../report/text-layout.ts";
import type { WorkerFlags } from "./flags.ts";
import { listenForInterrupt } from "./interrupt.ts";

/** Works for a cluster until Ctrl-C. */
export const workerCommand = async (
  _: readonly string[],
  { cluster, store, memory }: WorkerFlags,
): Promise<number> => {
  if (!cluster || !store)
    throw new SpecError("a worker needs --cluster redis://HOST:PORT and --store DIR");
  const say = (line: string) => void process.stderr.write(`${escapeControlCharacters(line)}\n`);
  const end = await startClusterWorker({ redis: cluster, store, memory, log: say });
  const { signal, release } = listenForInterrupt(() =>
    say("ending after the job at hand; once more to leave at once"),
  );
  say("ready for jobs");
  await once(signal, "abort");
  await end();
  release();
  return 0;
};
