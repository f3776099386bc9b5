// What is wrong with a command, in words for whoever sent it.
import { createLenientChecks } from "../../kit/lenient-checks.ts";
import type { QuorumStoreConfig } from "./config.ts";
import { type Command, type List, type Message, quorumStoreSchema, type Result } from "./schema.ts";

// Whether what came over the wire is a message, a command or a result at all. What it asks for is judged by the core.

export const wire = createLenientChecks(quorumStoreSchema);

export const isCommand = (value: unknown): value is Command => wire.malformed(value) === undefined;
export const isResult = (value: unknown): value is Result => wire.isResult(value);
export const isMessage = (value: unknown): value is Message => wire.isMessage(value);

/** For clients: another node would take a write that is asked for again for another write, which could undo a later one. */
export const isBound = ({ type }: Command): boolean => type === "put" || type === "delete";

/** For clients: no node remembers it once it is done, and done twice it could be refused though it was done, or undo a later change. */
export const isOnce = ({ type }: Command): boolean => type === "cas";

/** Null where nothing is. */
export const validateCommand = (command: unknown, config: QuorumStoreConfig): string | null => {
  if (!isCommand(command)) return wire.malformed(command) ?? null;
  const { limits, nodes } = config;
  if (command.type === "list") return validateList(command, limits.key);
  return (
    validateText("key", command.key, limits.key) ??
    (command.key === "" ? "key: it is empty; give one unit at least" : null) ??
    (command.type === "cas" && command.expected !== null
      ? validateText("expected", command.expected, limits.value)
      : null) ??
    ("value" in command && command.value !== null
      ? validateText("value", command.value, limits.value)
      : null) ??
    validateQuorum("r", command.r, nodes.length) ??
    validateQuorum("w", command.w, nodes.length)
  );
};

/** Keys that a client may ask for at a time. */
const MAX_LIST_KEYS = 10_000;

const validateList = (
  { prefix = "", after = "", most = 1 }: List,
  longest: number,
): string | null =>
  validateText("prefix", prefix, longest) ??
  validateText("after", after, longest) ??
  (Number.isInteger(most) && most >= 1 && most <= MAX_LIST_KEYS
    ? null
    : `most: ${most} is no number of keys; 1 to ${MAX_LIST_KEYS} is allowed`);

/** A surrogate without its partner has no UTF-8: on its way it would become another text. */
const validateText = (name: string, text: string, most: number): string | null => {
  if (text.length > most)
    return `${name}: ${text.length} UTF-16 units are too many; at most ${most} are allowed`;
  return /\p{Surrogate}/u.test(text)
    ? `${name}: it is no well-formed Unicode, half a surrogate pair stands alone`
    : null;
};

const validateQuorum = (
  name: "r" | "w",
  given: number | undefined,
  most: number,
): string | null => {
  if (given === undefined || (Number.isInteger(given) && given >= 1 && given <= most)) return null;
  return `${name}: ${given} is no number of replicas; there are ${most}, so 1 to ${most} is allowed`;
};
