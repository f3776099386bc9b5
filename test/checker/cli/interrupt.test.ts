import { afterEach, expect, test, vi } from "vitest";
import { listenForInterrupt } from "../../../checker/cli/interrupt.ts";

afterEach(() => vi.restoreAllMocks());

test.each([
  ["SIGINT", 130],
  ["SIGTERM", 143],
] as const)(
  "the first %s aborts, the second exits, and release removes the listener",
  (name, exitStatus) => {
    const exit = vi.spyOn(process, "exit").mockImplementation((() => undefined) as never);
    const before = process.listenerCount(name);
    const printed: string[] = [];
    const { signal, release } = listenForInterrupt((line) => printed.push(line));
    expect(signal.aborted).toBe(false);
    process.emit(name);
    expect(signal.aborted).toBe(true);
    expect(printed).toHaveLength(1);
    expect(exit).not.toHaveBeenCalled();
    process.emit(name);
    expect(exit).toHaveBeenCalledExactlyOnceWith(exitStatus);
    release();
    expect(process.listenerCount(name)).toBe(before);
  },
);
