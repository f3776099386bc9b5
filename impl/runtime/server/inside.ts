// Requests of this process to its own node. They need no connection, but are held to the same rules as those that come over one.
import type { Protocol } from "../core.ts";
import { LONGEST_WAIT } from "../longest-wait.ts";
import { Outstanding } from "../outstanding.ts";
import { newSession } from "../session.ts";
import { DEPTH, packed, unpacked } from "../tcp/payload.ts";
import { RequestFailed } from "../tcp/request-failed.ts";

export interface Inside<P extends Protocol> {
  /** Rejects with `RequestFailed` when there is no answer. */
  request(command: P["command"], timeoutMs?: number): Promise<P["result"]>;
  /** Whether it was an answer to one of these requests. */
  answered(session: string, seq: number, result: P["result"]): boolean;
  /** No answer comes any more. */
  end(why: string): void;
}

interface Asking<P extends Protocol> {
  isCommand(value: unknown): value is P["command"];
  take(
    request: { readonly session: string; readonly seq: number; readonly command: P["command"] },
    bytes: number,
  ): void;
  readonly requestBytes: number;
}

export const inside = <P extends Protocol>({
  isCommand,
  take,
  requestBytes,
}: Asking<P>): Inside<P> => {
  const own = newSession();
  const pending = new Outstanding<{ answer(result: P["result"]): void; fail(why: string): void }>();
  let last = 0;
  let ended: string | undefined;
  return {
    request: (asked, timeoutMs = 10_000) =>
      new Promise((resolve, reject) => {
        const seq = ++last;
        if (ended !== undefined) throw new RequestFailed(seq, "not-sent", ended);
        const bytes = packed(asked, DEPTH.request);
        if (bytes.length > requestBytes)
          throw new RequestFailed(
            seq,
            "refused",
            `the request has ${bytes.length} bytes; the most is ${requestBytes}`,
          );
        // A copy, as if it had been sent: the caller may change what it gave.
        const command = unpacked(bytes, DEPTH.request);
        if (!isCommand(command))
          throw new RequestFailed(
            seq,
            "refused",
            `not a command: ${JSON.stringify(asked).slice(0, 100)}`,
          );
        const limit = Math.min(timeoutMs, LONGEST_WAIT);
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
          resolve(unpacked(packed(result)) as P["result"]);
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
