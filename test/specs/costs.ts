// What runs of a spec cost where nothing fails. Each action has a price, which a ghost adds up; actions without one do not happen.
// The checker finds the end of a run, and then verifies that every run that comes to an end costs the same.
import { check } from "../../checker/check/check.ts";
import {
  type AnySpec,
  type Args,
  ghost,
  instance,
  type Read,
  range,
  spec,
} from "../../specs/language/index.ts";
import type { ActionsOf } from "../../specs/language/instance.ts";

export interface Costs {
  /** Between sites: what a site tells itself costs nothing. */
  readonly messages: number;
  /** Records that must be on disk before a message leaves. */
  readonly forced: number;
  /** How often somebody asks all others, and waits for their answers. */
  readonly roundTrips: number;
}

/** What a step costs; false for one that does not happen, such as one that only repeats another. */
type Price = Partial<Costs> | false;

interface Tariff<D extends AnySpec> {
  readonly isOver: (state: Read<D["state"]>) => boolean;
  readonly prices: {
    readonly [K in keyof ActionsOf<D>]?: (
      state: Read<D["state"]>,
      args: Args<ActionsOf<D>[K]>,
    ) => Price;
  };
}

const NOTHING: Costs = { messages: 0, forced: 0, roundTrips: 0 };
const FIELDS = Object.keys(NOTHING) as (keyof Costs)[];
const COUNT = range(0, 99);

type Counted = { costs: { -readonly [K in keyof Costs]: number } };
type Step<R> = (state: Counted, args: object) => R;
interface LooseAction {
  readonly guard?: Step<boolean> | Readonly<Record<string, Step<boolean>>> | undefined;
  readonly effect: Step<unknown>;
}

const priced = ({ guard, effect, ...action }: LooseAction, price: Step<Price>) => ({
  ...action,
  guard: {
    ...(typeof guard === "function" ? { guard } : guard),
    happens: (s: Counted, args: object) => price(s, args) !== false,
  },
  effect: (s: Counted, args: object) => {
    const cost = price(s, args) || NOTHING;
    for (const field of FIELDS) s.costs[field] += cost[field] ?? 0;
    effect(s, args);
  },
});

export const costsOf = async <D extends AnySpec>(
  of: D,
  { isOver, prices }: Tariff<D>,
): Promise<Costs> => {
  const actions = Object.entries<Step<Price>>(prices as never).map(([name, price]) => [
    name,
    priced(of.actions[name], price),
  ]);
  const counting = (costs: Costs) =>
    spec({
      name: `${of.name}-costs`,
      state: { ...of.state, costs: ghost({ messages: COUNT, forced: COUNT, roundTrips: COUNT }) },
      init: { ...of.init, costs: { ...NOTHING } },
      actions: Object.fromEntries(actions),
      invariants: {
        neverOver: (s) => !isOver(s),
        costsTheSame: (s) =>
          !isOver(s) ||
          FIELDS.every((field) => (s as unknown as Counted).costs[field] === costs[field]),
      },
    });
  const run = async (property: "neverOver" | "costsTheSame", costs: Costs) =>
    check(instance(counting, costs, { deadlockAllowed: "nothing but the protocol happens" }), {
      properties: [property],
    });

  const one = await run("neverOver", NOTHING);
  if (one.verdict !== "violated")
    throw new Error(`${of.name}: no run comes to an end: ${one.message ?? one.verdict}`);
  const { costs } = one.violations[0].steps.at(-1)!.state as unknown as { costs: Costs };
  const all = await run("costsTheSame", costs);
  if (all.verdict !== "verified")
    throw new Error(`${of.name}: not every run costs ${JSON.stringify(costs)}`);
  return costs;
};
