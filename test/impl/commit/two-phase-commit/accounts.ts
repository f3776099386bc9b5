// One account at each of the stores b and c: what they do when one client uses them alone, and commands for random runs.
import type { Model } from "../../../../checker/testing/protocol/histories.ts";
import type { Command } from "../../../../impl/commit/two-phase-commit/schema.ts";
import type { Chooser } from "../../../../impl/runtime/simulator/tape.ts";

export const open = (account: string) => ({ type: "open", account, amount: 10 }) as const;

export const transfer = (id: string, from: string, to: string) =>
  ({
    type: "transfer",
    id,
    from: { store: from, account: from },
    to: { store: to, account: to },
    amount: 3,
  }) as const;

/** Each account has the name of its store. */
export const nodeFor = (command: Command): string => ("account" in command ? command.account : "a");

export const accounts: Model<Readonly<Record<string, number>>, Command> = {
  initial: {},
  apply: (state, command) => {
    if (command.type === "open")
      return { state: { [command.account]: command.amount, ...state }, result: { type: "opened" } };
    if (command.type === "balance")
      return { state, result: { type: "balance", amount: state[command.account] ?? null } };
    if (!("from" in command)) throw new RangeError(`${command.type} is not modelled`);
    const [from, to, { amount }] = [command.from.account, command.to.account, command];
    if (!(state[from] >= amount && to in state)) return { state, result: { type: "aborted" } };
    return {
      state: { ...state, [from]: state[from] - amount, [to]: state[to] + amount },
      result: { type: "committed" },
    };
  },
  open: [],
  undone: ["aborted", "locked", "unavailable"],
  partOf: () => "",
};

export const next = (draw: Chooser, count: number): Command => {
  if (count < 4) return open(count % 2 === 0 ? "b" : "c");
  const [one, other] = draw.chance(0.5) ? ["b", "c"] : ["c", "b"];
  return draw.chance(0.5) ? { type: "balance", account: one } : transfer(`t${count}`, one, other);
};
