import type { Chooser } from "../../../impl/runtime/simulator/tape.ts";

/** What a client of a replicated key-value store asks next, always of the same key: the swap sees whether the last change counted. */
export const anyCommand = (draw: Chooser, count: number) => {
  const key = "k";
  const value = `v${count}`;
  const commands = [
    { type: "get", key },
    { type: "put", key, value },
    { type: "cas", key, expected: `v${count - 1}`, value },
  ] as const;
  return commands[draw.choose(commands.length)];
};
