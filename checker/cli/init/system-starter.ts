// The system that `quorate init --system` writes, and its test for a project without a test runner.

export const SYSTEM_TEMPLATE = `import { instance, mutant, oneOf, opaque, partialMapOf, range, system } from "quorate";

/** A shop has a bank charge each order once, although messages are lost or repeated, and nodes restart. */
export const payments = (constants: { orders: number }) => {
  // A real order has any string as its id. The check tries this many.
  const Order = opaque("order", constants.orders);
  return system({
    name: "payments",
    messages: {
      Charge: { from: "shop", to: "bank", order: Order },
      Charged: { from: "bank", to: "shop", order: Order },
    },
  })
    .node("shop", {
      durable: { orders: partialMapOf(Order, oneOf("pending", "paid")) },
      requests: {
        place: {
          args: { order: Order },
          guard: (me, { order }) => !me.orders.has(order),
          effect(me, { order }) {
            me.orders.set(order, "pending");
            me.send("bank", { type: "Charge", order });
          },
          // The client gets its reply once the order is paid. The check requires that this happens.
          until: (me, { order }) => me.orders.get(order) === "paid",
        },
      },
      timers: {
        retry: {
          forEach: "orders",
          every: 1_000,
          guard: (me, order) => me.orders.get(order) === "pending",
          effect: (me, order) => me.send("bank", { type: "Charge", order }),
        },
      },
      on: {
        Charged(me, m) {
          me.orders.set(m.order, "paid");
        },
      },
    })
    .node("bank", {
      // How often each order has been charged.
      durable: { charges: partialMapOf(Order, range(1, 2)) },
      on: {
        Charge(me, m) {
          if (!me.charges.has(m.order)) me.charges.set(m.order, 1);
          me.send("shop", { type: "Charged", order: m.order });
        },
      },
    })
    .spec({
      invariants: {
        paidIsChargedOnce: (s) => Order.every((o) => s.shop.orders.get(o) !== "paid" || s.bank.charges.get(o) === 1),
      },
      witnesses: { allPaid: (s) => Order.every((o) => s.shop.orders.get(o) === "paid") },
    });
};

export const two = instance(payments, { orders: 2 });

/** A deliberate bug, which shows that the invariant is strong enough to catch it. */
export const careless = mutant(two, "the bank charges again for a repeated message", {
  nodes: {
    bank: {
      on: {
        Charge(me, m) {
          me.charges.set(m.order, me.charges.has(m.order) ? 2 : 1);
          me.send("shop", { type: "Charged", order: m.order });
        },
      },
    },
  },
  breaks: "paidIsChargedOnce",
});
`;

export const SYSTEM_NODE_TEST = `// @ts-ignore: its types are in @types/node, which the test itself does not need
import { test } from "node:test";
import { assertHolds, assertKilled } from "quorate";
import { careless, two } from "./payments.ts";

test("each order is charged once", () => assertHolds(two));
test("a careless bank is caught", () => assertKilled(careless));
`;
