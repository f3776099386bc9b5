import { expect, test } from "vitest";
import { createLocator, loadInstance } from "../../../checker/loader/instance-locator.ts";
import { lamportMutex, two } from "../../../specs/clocks/lamport-mutex.instances.ts";
import { instance, instancesOf } from "../../../specs/language/index.ts";
import { start, top } from "./quorate.ts";

const checked = async (target: string, constants: object) =>
  JSON.parse(
    (await start(top, "check", target, "--constants", JSON.stringify(constants), "--json").ended)
      .stdout,
  );

test.each(["lamport-mutex", "lamport-mutex/3"])(
  "the bounds of %s follow --constants",
  async (target) => {
    expect(await checked(target, two.constants as object)).toMatchObject({
      verdict: "verified",
      ...two.options.expect,
    });
  },
);

test("raft takes other constants", async () => {
  const { verdict, cut } = await checked("raft", { servers: 2, terms: 1, entries: 1, inFlight: 1 });
  // One term has no second leader.
  expect(verdict).toBe("unwitnessed");
  expect(cut.inFlight).toBeGreaterThan(0);
});

const constants = { processes: 2, maxClock: 5 };
const bounds = two.options.bounds!;

test("a worker makes the same bounds", async () => {
  const made = instancesOf(two.address!.module)(lamportMutex, constants, {
    symmetry: false,
    bounds,
  });
  const { options } = await loadInstance(structuredClone(createLocator(made)!));
  const { clock } = options.within as Record<string, (s: object) => boolean>;
  expect([5, 6].map((at) => clock({ process: [{ clock: at }] }))).toEqual([true, false]);
});

test("a bound that is given by itself wins", () => {
  const within = () => true;
  expect(instance(lamportMutex, constants, { bounds, within }).options).toEqual({ within });
});

test("bounds that return no object are refused", () => {
  expect(() => instance(lamportMutex, constants, { bounds: (() => true) as never })).toThrow(
    "bounds returned true; expected",
  );
});
