// Keeps the command responsive while the code under test holds the main thread, as a large
// application does while it starts. Node delivers a signal only between callbacks, so another thread
// takes over Ctrl-C. It also shows that the command is alive, and ends it if it cannot stop by itself.

import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { escapeControlCharacters } from "../../specs/language/text/escape-text.ts";

/** The main thread counts as stalled after this long without a sign of life. */
const STALL_MS = 1200;
const POLL_MS = 100;

/** The positions of the integers that the two threads share. */
const SLOTS = { heartbeats: 0, interrupts: 1, isReleased: 2 };

/**
 * The thread's program. `breakOnSigint` is the only way for a thread to learn of a signal. When that
 * call ends, Node puts back the handler that ends the process.
 */
const WATCHER_SOURCE = `
  const { writeSync } = require("node:fs");
  const { runInNewContext } = require("node:vm");
  const { parentPort, receiveMessageOnPort, workerData } = require("node:worker_threads");
  const { shared, isTTY, columns, firstLogMs, logIntervalMs } = workerData;
  const wipe = isTTY ? "\\r\\x1b[K" : "";
  let activity = "";
  let heartbeats = -1;
  let aliveAtMs = 0;
  let shownAtMs = -Infinity;
  let interruptedAtMs = Infinity;

  const write = (text) => {
    try {
      writeSync(2, text);
    } catch {}
  };

  const showStall = (nowMs) => {
    const stalledMs = nowMs - aliveAtMs;
    if (stalledMs < (isTTY ? ${STALL_MS} : firstLogMs)) return;
    if (nowMs - shownAtMs < (isTTY ? 1000 : logIntervalMs)) return;
    shownAtMs = nowMs;
    const line = activity.replace("\\t", ", busy for " + Math.floor(stalledMs / 1000) + " s  ");
    write(isTTY ? wipe + line.slice(0, columns - 1) : line + "\\n");
  };

  // Returns whether the main thread failed to stop.
  const watch = () => {
    if (heartbeats < 0) parentPort.postMessage("ready");
    while (Atomics.wait(shared, ${SLOTS.isReleased}, 0, ${POLL_MS}) === "timed-out") {
      const nowMs = performance.now();
      for (let next; (next = receiveMessageOnPort(parentPort)); ) activity = next.message;
      const latest = Atomics.load(shared, ${SLOTS.heartbeats});
      if (latest !== heartbeats) [heartbeats, aliveAtMs] = [latest, nowMs];
      if (nowMs - Math.max(aliveAtMs, interruptedAtMs) > ${STALL_MS}) return true;
      showStall(nowMs);
    }
    return false;
  };

  for (;;) {
    try {
      if (runInNewContext("watch()", { watch }, { breakOnSigint: true })) {
        write(wipe + "interrupted: the code under test did not yield, so there is no result.\\n");
        process.kill(process.pid, "SIGINT");
      }
      break;
    } catch (error) {
      if (error.code !== "ERR_SCRIPT_EXECUTION_INTERRUPTED") throw error;
      interruptedAtMs = Math.min(interruptedAtMs, performance.now());
      Atomics.add(shared, ${SLOTS.interrupts}, 1);
    }
  }`;

export interface StallWatcher {
  /** Says what the main thread is doing, and runs the listeners of any Ctrl-C since the last call. */
  readonly report: (activity: string, target: string) => void;
  /** Ends the thread, and hands Ctrl-C back to the main thread. */
  readonly release: () => Promise<void>;
}

export interface LogTimes {
  /** In a log or a pipe, a stall is first shown after this long. */
  readonly firstLogMs: number;
  readonly logIntervalMs: number;
}

/** Call it after the listeners of SIGINT have been added. */
export const watchForStalls = async (times: LogTimes): Promise<StallWatcher> => {
  const shared = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  const { isTTY, columns } = process.stderr;
  const worker = new Worker(WATCHER_SOURCE, {
    eval: true,
    execArgv: [],
    workerData: { shared, isTTY, columns: columns || 80, ...times },
  });
  const exit = once(worker, "exit");
  await once(worker, "message");
  worker.unref();

  let handledInterrupts = 0;
  const beat = () => {
    Atomics.add(shared, SLOTS.heartbeats, 1);
    while (handledInterrupts < Atomics.load(shared, SLOTS.interrupts)) {
      handledInterrupts++;
      process.emit("SIGINT", "SIGINT");
    }
  };
  const timer = setInterval(beat, POLL_MS).unref();
  return {
    report: (activity, target) => {
      worker.postMessage([activity, target].map(escapeControlCharacters).join("\t"));
      beat();
    },
    release: async () => {
      clearInterval(timer);
      worker.ref();
      Atomics.store(shared, SLOTS.isReleased, 1);
      Atomics.notify(shared, SLOTS.isReleased);
      await exit;
      beat();
      // Node installs its handler only for the first listener.
      const listeners = process.rawListeners("SIGINT") as NodeJS.SignalsListener[];
      process.removeAllListeners("SIGINT");
      for (const listener of listeners) process.on("SIGINT", listener);
    },
  };
};
