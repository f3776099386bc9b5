// The option `profile` reports what makes a search expensive. The engine caches (memoizes) an
// action's result for each combination of values that it reads. `remembered` says that an action is
// cached, and `ways` counts those combinations, which the report calls paths.

import { expect, test } from "vitest";
import { check } from "../../checker/check/check.ts";
import { resultText } from "../../checker/report/result-text.ts";
import { ids, instance, mapOf, range, spec } from "../../specs/language/index.ts";
import { queues } from "../bench/styles.specs.ts";

const mixing = instance(() => {
  const Place = ids("place", 4);
  return spec({
    name: "mixing",
    state: { at: mapOf(Place, range(0, 5)), clock: range(0, 1) },
    init: { at: 0, clock: 0 },
    actions: {
      tick: {
        effect: (s) => {
          s.clock = 1 - s.clock;
        },
      },
      mix: {
        params: { place: Place },
        effect: (s, { place }) => {
          const sum = Place.values.reduce((all, key) => all + s.at[key], 1);
          s.at[place] = sum % 6;
        },
      },
    },
  });
}, {});

test("a profile gives the size of each variable", async () => {
  const result = await check(queues, { profile: true, states: 10 });
  // 36 queues, each with a bit for its length and four for a job; sender and receiver are not stored.
  expect(result.width).toEqual({ bytes: 24, variables: { network: 24 } });
  expect(resultText(result)).toMatch(/state size +24 bytes, .*: network 24/);
});

test("a profile names the action that reads everything", async () => {
  expect((await check(mixing)).profile).toBeUndefined();
  const result = await check(mixing, { profile: true });
  const [first] = result.profile!;
  expect(first).toMatchObject({ of: "mix", remembered: true });
  expect(first.ways).toBeGreaterThan(100);
  expect(result.profile!.find(({ of: subject }) => subject === "tick")).toMatchObject({ ways: 2 });
  expect(resultText(result)).toMatch(/cost +\d+\.\d\d s {2}mix: memoized \(\d+ paths\)/);
});
