import { setTimeout as sleep } from "node:timers/promises";

/** Polls until the condition holds. The description is for the error after a timeout. */
export const until = async (
  description: string | (() => string),
  condition: () => unknown,
  timeoutMs = 30_000,
): Promise<void> => {
  const deadline = performance.now() + timeoutMs;
  while (!(await condition())) {
    if (performance.now() > deadline) {
      const text = typeof description === "string" ? description : description();
      throw new Error(`Timed out after ${timeoutMs} ms waiting for: ${text}`);
    }
    await sleep(5);
  }
};
