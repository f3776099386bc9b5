// Keeps the import path impl/consensus/asking working.
import { type LogNode, logForwarder } from "../kit/log/forwarding.ts";
import type { RequestId } from "../kit/protocol.ts";
import type { Tagged } from "../kit/schema.ts";

export { answerIfKnown, type PendingRequest as Asked } from "../kit/log/forwarding.ts";

export const ask = (node: LogNode, command: Tagged, request: RequestId): void =>
  logForwarder.submit(node, { request, command });
export const askAll: (node: LogNode) => void = logForwarder.resendAll;
export const askAgain: (node: LogNode) => void = logForwarder.retry;
