// Measures how long the event loop of a node's process is blocked.
import type { Process } from "../../impl/processes/processes.ts";
import { startNode } from "./quorate.ts";

/**
 * Runs in each node, and prints the main thread's CPU time between two turns of the event loop.
 * Unlike wall time, that does not depend on other processes. It needs Linux. A signal starts it, so
 * that it leaves out the time before the node serves.
 */
const PAUSE_PROBE = `import { readFileSync } from "node:fs";
  const read = () => readFileSync("/proc/self/schedstat", "utf8").split(" ")[0] / 1e6;
  process.once("SIGUSR2", () => {
    let last = read();
    setInterval(() => {
      const now = read();
      if (now - last > 10) console.error("pause " + Math.round(now - last));
      last = now;
    }, 5).unref();
  });`;

export const startProbedNode = async (...args: Parameters<typeof startNode>): Promise<Process> => {
  const before = process.env.NODE_OPTIONS ?? "";
  process.env.NODE_OPTIONS = `${before} --import=data:text/javascript,${encodeURIComponent(PAUSE_PROBE)}`;
  const node = startNode(...args);
  process.env.NODE_OPTIONS = before;
  return node;
};

/** Starts the probe of a node, and reports each pause of more than 10 ms. */
export const watchPauses = ({ child }: Process, report: (ms: number) => void): void => {
  child.kill("SIGUSR2");
  child.stderr?.on("data", (text) => {
    for (const [, ms] of String(text).matchAll(/^pause (\d+)/gm)) report(Number(ms));
  });
};
