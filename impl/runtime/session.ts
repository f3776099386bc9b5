import { randomBytes } from "node:crypto";

/** Tells sessions of this release from earlier ones, which were UUIDs: logs that hold those must replay as they did. */
const SESSION_PREFIX = "~";

/** Short, since each entry of a log names it. */
export const createSessionId = (): string => SESSION_PREFIX + randomBytes(15).toString("base64url");

/** Whether a log may drop a request of this session that comes far later than those after it. */
export const mayDropLateRequests = (session: string): boolean => session.startsWith(SESSION_PREFIX);
