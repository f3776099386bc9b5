import { fingerprintText } from "../../runtime/fnv1a.ts";
import type { KeyCommand } from "./messages.ts";

/** What tells commands apart: a client that has numbered two alike by mistake finds out. */
export const hashCommand = (command: KeyCommand): string => {
  const { type, key, r = "", w = "" } = command;
  return fingerprintText(`${type} ${r} ${w} ${key.length} ${key}${formatValues(command)}`);
};

const formatValues = (command: KeyCommand): string => {
  if (command.type === "put") return command.value;
  return command.type === "cas" ? JSON.stringify([command.expected, command.value]) : "";
};
