// The runs in which a system retries for a long time.
import { expect, test } from "vitest";
import { buildModel } from "../../../../checker/core/model/definition/build-model.ts";
import {
  applyRoom,
  getRoomForKeys,
} from "../../../../checker/core/model/definition/network-room.ts";
import { Outages } from "../../../../checker/designs/simulate/nodes/outages.ts";
import {
  boolean,
  check,
  counter,
  instance,
  oneOf,
  resultText,
  system,
} from "../../../../checker/index.ts";

const options = { secondOpinion: false };

interface Retries {
  /** What the shop does after 25 tries. */
  readonly atLimit: "keeps trying" | "stops" | "cancels";
}

/** The charge follows a reservation, so an outage from the start would never get to it. */
const twoSteps = ({ atLimit }: Retries) =>
  system({
    name: "two-steps",
    messages: {
      Reserve: { from: "shop", to: "bank" },
      Reserved: { from: "bank", to: "shop" },
      Charge: { from: "shop", to: "bank" },
      Charged: { from: "bank", to: "shop" },
    },
  })
    .node("shop", {
      durable: { step: oneOf("new", "reserve", "charge", "paid", "cancelled"), tries: counter(2) },
      requests: {
        buy: {
          guard: (me) => me.step === "new",
          effect: (me) => void (me.step = "reserve"),
          until: (me) => me.step === "paid" || me.step === "cancelled",
        },
      },
      timers: {
        retry: {
          every: 100,
          guard: (me) => me.step === "reserve" || me.step === "charge",
          effect(me) {
            if (me.step === "reserve") return me.send("bank", { type: "Reserve" });
            if (me.tries < 25) me.tries++;
            else if (atLimit === "stops") return;
            else if (atLimit === "cancels") return void (me.step = "cancelled");
            me.send("bank", { type: "Charge" });
          },
        },
      },
      on: {
        Reserved: (me) => void (me.step === "reserve" && (me.step = "charge")),
        Charged: (me) => void (me.step === "charge" && (me.step = "paid")),
      },
    })
    .node("bank", {
      durable: { isCharged: boolean },
      on: {
        Reserve: (me) => me.send("shop", { type: "Reserved" }),
        Charge(me) {
          me.isCharged = true;
          me.send("shop", { type: "Charged" });
        },
      },
    })
    .spec({
      invariants: { cancelIsFree: (s) => s.shop.step !== "cancelled" || !s.bank.isCharged },
    });

test("a shop that stops after 25 tries, and leaves its caller waiting, is no pass", async () => {
  const result = await check(instance(twoSteps, { atLimit: "stops" }), options);
  expect(result.verdict, resultText(result)).toBe("incomplete");
  expect(result.message).toMatch(/^buyReplies: not decided, because after no Charged? arrives/);
});

test("an outage finds that a shop cancels a charged order after 25 tries", () => {
  const broken = instance(twoSteps, { atLimit: "cancels" });
  const buildWideModel = (keys: number) => buildModel(applyRoom(broken, getRoomForKeys(keys)));
  const task = new Outages(broken.spec, buildWideModel, []).search();
  let step = task.next();
  while (!step.done) step = task.next();
  expect(step.value.failing?.[1].property).toBe("cancelIsFree");
});

test("a shop that stops only its counting is verified", async () => {
  const result = await check(instance(twoSteps, { atLimit: "keeps trying" }), options);
  expect(result.verdict, resultText(result)).toBe("verified");
  expect(result.raisedCounters?.highest["shop.tries"]).toBe(25);
});

/** The worker counts the failures that the service reports. */
const failingService = ({ givesUp }: { givesUp: boolean }) =>
  system({
    name: "failing-service",
    messages: {
      Call: { from: "worker", to: "service" },
      Answer: { from: "service", to: "worker", ok: boolean },
    },
  })
    .node("worker", {
      durable: { isAsked: boolean, isDone: boolean, failures: counter(2) },
      requests: { run: { effect: (me) => void (me.isAsked = true), until: (me) => me.isDone } },
      timers: {
        call: {
          every: 100,
          guard: (me) => me.isAsked && !me.isDone && (me.failures < 40 || !givesUp),
          effect: (me) => me.send("service", { type: "Call" }),
        },
      },
      on: {
        Answer(me, m) {
          if (m.ok) me.isDone = true;
          else if (!me.isDone) me.failures++;
        },
      },
    })
    .node("service", {
      on: {
        Call: {
          choose: { ok: boolean },
          effect: (me, _, { ok }) => me.send("worker", { type: "Answer", ok }),
        },
      },
    })
    .spec({});

test.for([
  [true, "incomplete"],
  [false, "verified"],
] as const)("a worker with givesUp=%s after 40 failed calls is %s", async ([givesUp, verdict]) => {
  const result = await check(instance(failingService, { givesUp }), options);
  expect(result.verdict, resultText(result)).toBe(verdict);
});
