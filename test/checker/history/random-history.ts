// Small random histories of a register: some come from a real order of operations, and some have a result that was changed.
import type { Operation } from "../../../checker/history/operation.ts";

export const randomOf = (seed: number) => {
  let state = seed * 2_654_435_761 + 1;
  return (below: number): number => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) | 0;
    return ((state ^ (state >>> 13)) >>> 0) % below;
  };
};

interface Kind {
  readonly clients: number;
  readonly operations: number;
  /** Values are written once; else there are only three. */
  readonly unique: boolean;
  readonly cas: boolean;
}

/** Each operation takes effect at some moment while it is pending, now and then by a wrong value. */
export const randomHistory = (
  seed: number,
  { clients, operations, unique, cas }: Kind,
): Operation[] => {
  const random = randomOf(seed);
  const pending = new Map<number, { -readonly [K in keyof Operation]: Operation[K] }>();
  const done = new Set<number>();
  const all: Operation[] = [];
  let [value, clock, written] = [null as number | null, 0, 0];
  const fresh = () => (unique ? ++written : random(3));
  while (all.length < operations || pending.size > 0) {
    const client = random(clients);
    const open = pending.get(client);
    if (!open) {
      if (all.length === operations) continue;
      const f = ["read", "write", cas ? "cas" : "read"][random(3)];
      const expected = unique ? random(written + 1) : random(3);
      const given = f === "read" ? null : f === "write" ? fresh() : [expected, fresh()];
      const started = {
        id: all.length,
        process: `${client}.${all.length}`,
        f,
        value: given,
        outcome: "info" as const,
        start: clock++,
        end: Infinity,
        lines: [],
      };
      pending.set(client, started);
      all.push(started);
    } else if (!done.has(open.id)) {
      done.add(open.id);
      if (open.f === "read") open.value = random(12) === 0 ? random(written + 3) : value;
      else if (open.f === "write") value = open.value as number;
      else if ((open.value as number[])[0] === value || random(12) === 0)
        value = (open.value as number[])[1];
      else open.outcome = "fail";
    } else {
      pending.delete(client);
      if (random(6) > 0 || open.outcome === "fail") {
        open.end = clock++;
        if (open.outcome !== "fail") open.outcome = "ok";
      }
    }
  }
  return all;
};
