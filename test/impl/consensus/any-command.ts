import type { Chooser } from "../../../impl/runtime/simulator/tape.ts";

/**
 * A random key-value command. All use one key, so a compare-and-set reveals whether the previous
 * write took effect.
 */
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
