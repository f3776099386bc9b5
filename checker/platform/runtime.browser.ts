// Replaces runtime.ts in a browser.
import type * as node from "./runtime.ts";

/** Uses a message, because browsers delay nested timers and throttle those of hidden tabs. */
export const yieldToEventLoop: typeof node.yieldToEventLoop = () =>
  new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.addEventListener("message", () => {
      port1.close();
      resolve();
    });
    port1.start();
    port2.postMessage(undefined);
  });

/** Browsers do not report CPU time, so this is the elapsed time. */
export const getCpuTimeMs: typeof node.getCpuTimeMs = () => performance.now();

export const cryptoModule: typeof node.cryptoModule = undefined;

export const colorText: typeof node.colorText = (_, text) => text;

/** A browser cannot interrupt synchronous code. A page can only terminate the whole worker. */
export const runWithTimeout: typeof node.runWithTimeout = (run) => run();
