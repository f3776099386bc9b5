import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Job } from "./jobs.ts";
import { importIoRedis, type Redis } from "./peers.ts";
import { hidePassword, parseRedisAddress } from "./redis-address.ts";

/** The number is the version of the jobs and of the store. */
export const QUEUE_NAME = "quorate-1";

export interface QueuedJob {
  /** The name of the search's folder in the store. */
  readonly search: string;
  readonly job: Job;
}

/** Replaces an error of the Redis client, which may hold the password in its message or as an argument of the failed command. */
export const redactRedisError = (error: unknown, address: string): SpecError =>
  error instanceof SpecError
    ? error
    : new SpecError(
        `a request to Redis failed: ${hidePassword(error instanceof Error ? error.message : String(error), address)}`,
      );

const CONNECT_TIMEOUT_SECONDS = 10;

/** Throws if Redis does not answer now. Later it connects again for as long as it takes. No message has the password. */
export const connectToRedis = async (
  address: string,
  say: (line: string) => void,
): Promise<Redis> => {
  const { label, options } = parseRedisAddress(address);
  const redis = new (await importIoRedis()).Redis({ ...options, maxRetriesPerRequest: null });
  let timer: NodeJS.Timeout | undefined;
  try {
    await new Promise((resolve, reject) => {
      redis.once("ready", resolve).on("error", reject);
      timer = setTimeout(
        () => reject(new Error(`no answer in ${CONNECT_TIMEOUT_SECONDS} seconds`)),
        CONNECT_TIMEOUT_SECONDS * 1_000,
      );
    });
  } catch (error) {
    redis.disconnect();
    const { message, code } = error as NodeJS.ErrnoException;
    throw new SpecError(
      `cannot connect to Redis at ${label}: ${hidePassword(message, address) || code}`,
    );
  } finally {
    clearTimeout(timer);
  }
  const watch = () =>
    redis.once("reconnecting", () => say(`lost Redis at ${label}; waiting for it`));
  return watch().on("ready", watch);
};
