// Interleaves random transactions on a scheduler, and records their history.
import { createRandom } from "../../../impl/runtime/simulator/tape.ts";
import type { TransactionHistory } from "../../../specs/histories/dependencies.ts";

/** "late" means that the transaction must abort, and "waits" that it retries the step later. */
export type Answer = "done" | "late" | "waits";

/** Values are the names of the transactions that wrote them. */
export interface Scheduler {
  begin(transaction: string): void;
  read(transaction: string, key: string): Answer | { readonly value: string | null };
  write(transaction: string, key: string): Answer;
  commit(transaction: string): Answer;
  abort(transaction: string): void;
  /** Chooses a transaction to abort when all are waiting. */
  victim?(): string | undefined;
}

interface Running {
  readonly id: string;
  readonly steps: { readonly kind: "read" | "write"; readonly key: string }[];
  readonly reads: { key: string; from: string | null }[];
  readonly written: Set<string>;
  readonly after: ReadonlySet<string>;
}

const KEYS = ["x", "y", "z"];

/** `isBefore` gives the version order, if that differs from the commit order. */
export const randomHistory = (
  scheduler: Scheduler,
  seed: number,
  isBefore: (one: string, other: string) => boolean = () => false,
): TransactionHistory<string, string> => {
  const random = createRandom(seed);
  const choose = (n: number) => random() % n;
  const committed: Running[] = [];
  const aborted = new Set<string>();
  const versions = new Map(KEYS.map((key) => [key, [] as string[]]));
  const names = Array.from({ length: 6 }, (_, i) => `t${i + 1}`);
  const running: Running[] = [];

  const start = (id: string) => {
    const steps = Array.from({ length: 1 + choose(4) }, () => ({
      kind: (["read", "write"] as const)[choose(2)],
      key: KEYS[choose(KEYS.length)],
    }));
    running.push({
      id,
      steps,
      reads: [],
      written: new Set(),
      after: new Set(committed.map((one) => one.id)),
    });
    scheduler.begin(id);
  };
  const finish = (one: Running) => void running.splice(running.indexOf(one), 1);
  const abort = (one: Running) => {
    scheduler.abort(one.id);
    aborted.add(one.id);
    finish(one);
  };
  const step = (one: Running): Answer => {
    const [next] = one.steps;
    if (next === undefined) {
      const answer = scheduler.commit(one.id);
      if (answer !== "done") return answer;
      for (const key of one.written) {
        const order = versions.get(key)!;
        const index = order.findIndex((other) => isBefore(one.id, other));
        order.splice(index === -1 ? order.length : index, 0, one.id);
      }
      committed.push(one);
      finish(one);
      return answer;
    }
    const answer =
      next.kind === "read" ? scheduler.read(one.id, next.key) : scheduler.write(one.id, next.key);
    if (answer === "late" || answer === "waits") return answer;
    one.steps.shift();
    if (next.kind === "write") one.written.add(next.key);
    else if (typeof answer === "object" && answer.value !== one.id)
      one.reads.push({ key: next.key, from: answer.value });
    return "done";
  };

  let waiting = 0;
  while (names.length + running.length > 0) {
    if (running.length === 0 || (names.length > 0 && running.length < 4 && choose(3) === 0))
      start(names.shift()!);
    const one = running[choose(running.length)];
    const answer = step(one);
    if (answer === "late") abort(one);
    waiting = answer === "waits" ? waiting + 1 : 0;
    if (waiting < 50) continue;
    const victim = running.find(({ id }) => id === scheduler.victim?.());
    if (victim === undefined)
      throw new Error(`everybody waits: ${running.map(({ id }) => id).join()}`);
    abort(victim);
    waiting = 0;
  }
  return { committed, aborted, versions, nameOf: (id) => id };
};

export const seeds = (count: number): number[] => Array.from({ length: count }, (_, seed) => seed);
