// Whether what came over the wire is a message, a command or a result at all. What it asks for is judged by the core.
import { createLenientChecks } from "../../kit/lenient-checks.ts";
import type { Command, Message, Result } from "./messages.ts";
import { quorumStoreSchema } from "./words.ts";

export const wire = createLenientChecks(quorumStoreSchema);

export const isCommand = (value: unknown): value is Command => wire.malformed(value) === undefined;
export const isResult = (value: unknown): value is Result => wire.isResult(value);
export const isMessage = (value: unknown): value is Message => wire.isMessage(value);

/** For clients: another node would take a write that is asked for again for another write, which could undo a later one. */
export const isBound = ({ type }: Command): boolean => type === "put" || type === "delete";

/** For clients: no node remembers it once it is done, and done twice it could be refused though it was done, or undo a later change. */
export const isOnce = ({ type }: Command): boolean => type === "cas";
