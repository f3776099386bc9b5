// Requests of this process to its own node. They need no connection, but are held to the same rules as those that come over one.
import type { Protocol } from "../core.ts";
import { MAX_TIMEOUT_MS } from "../deadlines.ts";
import { RequestTable } from "../request-table.ts";
import { createSessionId } from "../session.ts";
import { decodePayload, encodePayload, MAX_DEPTH } from "../tcp/payload.ts";
import { RequestFailed } from "../tcp/request-failed.ts";

export interface LocalClient<P extends Protocol> {
  /** Rejects with `RequestFailed` when there is no answer. */
  request(command: P["command"], timeoutMs?: number): Promise<P["result"]>;
  /** Whether it was an answer to one of these requests. */
  answered(session: string, seq: number, result: P["result"]): boolean;
  /** No answer comes any more. */
  end(why: string): void;
}

interface LocalClientOptions<P extends Protocol> {
  isCommand(value: unknown): value is P["command"];
  take(
    request: { readonly session: string; readonly seq: number; readonly command: P["command"] },
    bytes: number,
  ): void;
  readonly requestBytes: number;
}

export const createLocalClient = <P extends Protocol>({
  isCommand,
  take,
  requestBytes,
}: LocalClientOptions<P>): LocalClient<P> => {
  const own = createSessionId();
  const pending = new RequestTable<{
    answer(result: P["result"]): void;
    fail(why: string): void;
  }>();
  let last = 0;
  let ended: string | undefined;
  return {
    request: (asked, timeoutMs = 10_000) =>
      new Promise((resolve, reject) => {
        const seq = ++last;
        if (ended !== undefined) throw new RequestFailed(seq, "not-sent", ended);
        const bytes = encodePayload(asked, MAX_DEPTH.request);
        if (bytes.length > requestBytes)
          throw new RequestFailed(
            seq,
            "refused",
            `the request has ${bytes.length} bytes; the most is ${requestBytes}`,
          );
        // A copy, as if it had been sent: the caller may change what it gave.
        const command = decodePayload(bytes, MAX_DEPTH.request);
        if (!isCommand(command))
          throw new RequestFailed(
            seq,
            "refused",
            `not a command: ${JSON.stringify(asked).slice(0, 100)}`,
          );
        const limit = Math.min(timeoutMs, MAX_TIMEOUT_MS);
        const settle = (): void => {
          clearTimeout(timer);
          pending.delete(seq);
        };
        const fail = (why: string): void => {
          settle();
          reject(new RequestFailed(seq, "unknown", why));
        };
        const timer = setTimeout(() => fail(`no answer within ${limit} ms`), limit);
        const answer = (result: P["result"]): void => {
          settle();
          resolve(decodePayload(encodePayload(result)) as P["result"]);
        };
        pending.add(seq, { answer, fail });
        take({ session: own, seq, command }, bytes.length);
      }),
    answered: (session, seq, result) => {
      if (session !== own) return false;
      pending.get(seq)?.answer(result);
      return true;
    },
    end: (why) => {
      ended = why;
      for (const { fail } of [...pending.values()]) fail(why);
    },
  };
};
