// The error that the write-ahead log throws, and its codes.

/** The reason why a log cannot be opened or used. */
export type LogErrorCode =
  /** The directory holds no log, and `initialise` was not set. */
  | "not-initialised"
  /** `initialise` was set, but the directory already holds a log. */
  | "already-initialised"
  /** The log belongs to another cluster, node, protocol or version. */
  | "other-identity"
  /** The log is in a format that this version of the library does not know. */
  | "other-format"
  /** The directory contains files that do not belong to a log. */
  | "foreign"
  /** Data that was durable is missing or has changed. */
  | "corrupt"
  /** Another process has the log open. */
  | "locked"
  /** A known peer came back with another incarnation. */
  | "peer-replaced"
  /** The call was invalid. The log is unchanged. */
  | "misuse"
  | "closed"
  /** The disk is full. Unsynced records may be lost, and the log stays failed. */
  | "disk-full"
  /** The file system reported an error. Unsynced records may be lost, and the log stays failed. */
  | "input-output";

export interface LogErrorDetails {
  readonly file?: string;
  /** The position in the file, in bytes. */
  readonly offset?: number;
  readonly cause?: unknown;
}

/** An error of the write-ahead log. Programs should test `code`, and not the message. */
export class LogError extends Error {
  override readonly name = "LogError";
  readonly code: LogErrorCode;
  readonly file?: string;
  readonly offset?: number;

  constructor(code: LogErrorCode, message: string, { file, offset, cause }: LogErrorDetails = {}) {
    super(message, cause === undefined ? {} : { cause });
    this.code = code;
    if (file !== undefined) this.file = file;
    if (offset !== undefined) this.offset = offset;
  }
}

export const isDiskFull = (error: unknown): boolean =>
  ["ENOSPC", "EDQUOT"].includes((error as NodeJS.ErrnoException | undefined)?.code ?? "");

/** Wraps a file system error with context and advice. A `LogError` passes through unchanged. */
export const asLogError = (error: unknown, context: string, advice: string): LogError => {
  if (error instanceof LogError) return error;
  const detail = error instanceof Error ? error.message : String(error);
  const isFull = isDiskFull(error);
  const problem = isFull
    ? `${context}: the disk is full (${detail}). Free some space.`
    : `${context}: ${detail}.`;
  return new LogError(isFull ? "disk-full" : "input-output", `${problem} ${advice}`, {
    cause: error,
  });
};
