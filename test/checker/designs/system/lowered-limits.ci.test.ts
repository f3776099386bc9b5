// The runs that lower a system's limits, or pass its large amounts, because no other run reaches them.
import { describe, expect, test } from "vitest";
import {
  type AnySpec,
  check,
  counter,
  instance,
  listOf,
  opaque,
  replay,
  resultText,
  system,
} from "../../../../checker/index.ts";
import type { Twin } from "./systems/growing-systems.ts";
import * as limitedSystems from "./systems/limited-systems.ts";

const systems = { ...limitedSystems };
const options = { secondOpinion: false };

const createTwin = (name: keyof typeof systems, isBroken: boolean) =>
  instance(systems[name] as (twin: Twin) => AnySpec, { isBroken });

describe.for([
  { name: "clearedTable", property: "chargedOnce", text: "limit 2000 to 12" },
  { name: "slidingWindow", property: "remembers", text: "limit 100000 to 12" },
  { name: "largeBatch", property: "losesNone", text: "limit 65536 to 12" },
  { name: "rareSnapshots", property: "addsUp", text: "limit 10000 to 12" },
  { name: "heldPayments", property: "addsUp", text: "cents=100000001" },
] as const)("the check of $name", ({ name, property, text }) => {
  test("finds the bug of the broken twin, names the limit, and gives a trace that replays", async () => {
    const broken = createTwin(name, true);
    const result = await check(broken, options);
    expect(result.verdict, resultText(result)).toBe("violated");
    expect(resultText(result)).toContain(text);
    const [trace] = result.violations;
    expect(trace.property).toBe(property);
    expect(replay(JSON.parse(JSON.stringify(trace)), broken)).toMatchObject({ confirmed: true });
  });

  test("verifies the correct twin without a word about its limit", async () => {
    const result = await check(createTwin(name, false));
    expect(result.verdict, resultText(result)).toBe("verified");
    expect(resultText(result)).not.toMatch(/lower|skipped/);
  });
});

test("a worker that gives up after 500 tries is no pass, unlike one that only stops counting", async () => {
  const broken = await check(createTwin("manyRetries", true), options);
  expect(broken.verdict, resultText(broken)).toBe("incomplete");
  expect(broken.message).toContain("with the handlers' limit 500 lowered to 12");
  const correct = await check(createTwin("manyRetries", false), options);
  expect(correct.verdict, resultText(correct)).toBe("verified");
});

const bulkOrders = ({ countsUp }: { countsUp: boolean }) =>
  system({ name: "bulk-orders" })
    .node("shop", {
      durable: { sold: counter(2) },
      requests: {
        buy: {
          args: { seats: counter(2), tags: listOf(opaque("tag", 1), { atMost: 1 }) },
          guard: (_, { seats }) => seats <= 1_000_000,
          effect: countsUp
            ? (me, { seats }) => {
                for (let i = 0; i < Math.min(seats, 2); i++) me.sold = i;
              }
            : (me, { tags }) => {
                for (let i = 0; i < Math.min(tags.length, 2); i++) me.sold = i;
              },
        },
      },
    })
    .spec({ invariants: { staysSmall: (s) => s.shop.sold < 2 } });

test("a pass names the amount that it leaves out for a loop up to a counter, but a loop over a list needs none left out", async () => {
  const counting = await check(instance(bulkOrders, { countsUp: true }));
  expect(resultText(counting)).toContain("the runs with 1000000 as an argument");
  const listing = await check(instance(bulkOrders, { countsUp: false }));
  expect(listing.verdict, resultText(listing)).toBe("verified");
  expect(listing.skipped?.map(({ check }) => check) ?? []).not.toContain("random-runs");
});
