// Properties of a system that ask what is in flight.
import { expect, test } from "vitest";
import type { Untyped } from "../../../../checker/core/runner/schema/schema.ts";
import { boolean, check, instance, resultText, system } from "../../../../checker/index.ts";

const checkSale = (isBacked: (s: Untyped) => boolean) => {
  const sale = () =>
    system({
      name: "sale",
      messages: { Charge: { from: "shop", to: "bank" }, Paid: { from: "bank", to: "shop" } },
    })
      .node("shop", {
        durable: { isPaid: boolean },
        requests: { buy: { effect: (me) => me.send("bank", { type: "Charge" }) } },
        on: { Paid: (me) => void (me.isPaid = true) },
      })
      .node("bank", {
        durable: { isCharged: boolean },
        on: {
          Charge(me) {
            me.isCharged = true;
            me.send("shop", { type: "Paid" });
          },
        },
      })
      .spec({ invariants: { isBacked } });
  return check(instance(sale, {}));
};

test.for<[string, (s: Untyped) => boolean]>([
  ["verified", (s) => s.network.where({ type: "Paid" }).length === 0 || s.bank.isCharged],
  ["violated", (s) => s.network.where({ type: "Paid" }).length === 0 || s.shop.isPaid],
  ["verified", (s) => s.network.where({ type: "Paid" }).every((_: object) => s.bank.isCharged)],
  ["verified", (s) => s.network.count((m: Untyped) => m.type === "Paid") < 1 || s.bank.isCharged],
])("a sale is %s with the invariant %s", async ([verdict, invariant]) => {
  const result = await checkSale(invariant);
  expect(result.verdict, resultText(result)).toBe(verdict);
});

test("a loop over the network gets advice that the author of a system can follow", async () => {
  const result = await checkSale(
    (s) => [...s.network].every((m) => m.type !== "Paid") || s.bank.isCharged,
  );
  expect(result.verdict).toBe("incomplete");
  expect(resultText(result)).toContain("write it with some or every");
  expect(resultText(result)).not.toMatch(/atMost|assumeRoom|networks\.md/);
});
