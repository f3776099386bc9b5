// Whether what came over the wire is a message, a command or a result at all. What it asks for is judged by the core.
import { createLenientChecks } from "../../kit/wire.ts";
import type { Command, Message, Result } from "./messages.ts";
import { commitSchema } from "./words.ts";

export const wire = createLenientChecks(commitSchema);

export const isCommand = (value: unknown): value is Command => wire.malformed(value) === undefined;
export const isResult = (value: unknown): value is Result => wire.isResult(value);
export const isMessage = (value: unknown): value is Message =>
  wire.isMessage(value) && !lacksReason(value as Message);

const lacksReason = (message: Message): boolean =>
  message.type === "Vote" && message.vote === "no" && !message.reason;
