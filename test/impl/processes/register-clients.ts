// Clients that use a few registers at the same time, and a record of all that they were told.
import { setTimeout as sleep } from "node:timers/promises";
import { checkHistory } from "../../../checker/history/check-history.ts";
import type { HistoryResult } from "../../../checker/history/history-result.ts";
import type { HistoryEvent } from "../../../checker/history/operation.ts";
import type { Json } from "../../../checker/result.ts";
import { RequestFailed } from "../../../impl/runtime/tcp/request-failed.ts";

interface Told {
  readonly type: string;
  readonly value?: string | null;
}

export interface Registers {
  get(asked: { readonly key: string }): Promise<Told>;
  put(asked: { readonly key: string; readonly value: string }): Promise<Told>;
  cas(asked: {
    readonly key: string;
    readonly expected: string | null;
    readonly value: string;
  }): Promise<Told>;
  close(): Promise<void>;
}

export interface Clients {
  /** Operations that were done since the beginning. */
  done(): number;
  /** What each client was told last. */
  last(): string;
  /** Ends them, reads every register once more, and judges what all were told. */
  judge(): Promise<HistoryResult>;
}

const KEYS = ["x", "y"];

export const registerClients = (all: readonly Registers[], seed = 1): Clients => {
  const events: HistoryEvent[] = [];
  const random = randomFrom(seed);
  const last: string[] = [];
  let [isOver, done, written] = [false, 0, 0];

  const record = async (
    client: number,
    f: string,
    key: string,
    value: Json,
    asked: () => Promise<Told>,
  ) => {
    const common = { process: client, key, start: performance.now() };
    const result = await asked().catch((error: unknown): Told => {
      if (!(error instanceof RequestFailed)) throw error;
      return {
        type: error.outcome === "unknown" ? "unknown" : "unavailable",
        value: error.message,
      };
    });
    last[client] = `${client}: ${f} ${result.type} ${result.value ?? ""}`;
    if (["unavailable", "refused"].includes(result.type)) return undefined;
    if (result.type === "unknown") {
      if (f !== "read") events.push({ ...common, f, value, end: null });
      return undefined;
    }
    done++;
    const end = performance.now();
    const isRead = f === "read" || result.type === "different";
    events.push(
      isRead
        ? { ...common, f: "read", value: result.value ?? null, end }
        : { ...common, f, value, end },
    );
    return result.value;
  };

  const work = async (registers: Registers, client: number): Promise<void> => {
    const seen = new Map<string, string | null>();
    while (!isOver) {
      // They are to meet, and not to keep the machine busy.
      await sleep(random(4));
      const key = KEYS[random(KEYS.length)];
      const value = `${client}.${++written}`;
      const expected = seen.get(key) ?? null;
      const kind = random(4);
      if (kind === 0)
        await record(client, "write", key, value, () => registers.put({ key, value }));
      else if (kind === 1)
        await record(client, "cas", key, [expected, value], () =>
          registers.cas({ key, expected, value }),
        );
      else {
        const found = await record(client, "read", key, null, () => registers.get({ key }));
        if (found !== undefined) seen.set(key, found);
      }
    }
  };
  const working = all.map(work);

  return {
    done: () => done,
    last: () => last.join("; "),
    judge: async () => {
      isOver = true;
      await Promise.all(working);
      for (const key of KEYS)
        while (
          (await record(all.length, "read", key, null, () => all[0].get({ key }))) === undefined
        )
          await undefined;
      await Promise.all(all.map((registers) => registers.close()));
      return checkHistory(events, { consistency: "linearizable" });
    },
  };
};

const randomFrom = (seed: number) => {
  let state = seed;
  return (below: number): number => {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
    return (state >>> 8) % below;
  };
};
