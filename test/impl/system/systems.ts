// Small systems that several tests run.
import {
  boolean,
  counter,
  oneOf,
  opaque,
  optional,
  partialMapOf,
  system,
} from "../../../specs/language/index.ts";

export const store = () => {
  const [Key, Value] = [opaque("key", 2), opaque<unknown>("value", 2)];
  return system({ name: "store", messages: {} })
    .node("store", {
      durable: { rows: partialMapOf(Key, Value), puts: counter(2) },
      requests: {
        put: {
          args: { key: Key, value: Value },
          reply: { puts: counter(2) },
          effect(me, { key, value }) {
            me.rows.set(key, value);
            return { puts: ++me.puts };
          },
        },
        get: {
          args: { key: Key },
          reply: { value: optional(Value) },
          effect: (me, { key }) => ({ value: me.rows.get(key) ?? null }),
        },
      },
    })
    .spec({});
};

/** The orders ask a provider for each payment until it answers. The answer may go to a ledger. */
export const shop = ({ retryMs = 20 }: { retryMs?: number } = {}) => {
  const Order = opaque("order", 2);
  return system({
    name: "shop",
    messages: {
      Charge: { from: "orders", to: "provider", order: Order },
      Charged: { from: "provider", to: "orders", order: Order, isPaid: boolean },
      Receipt: { from: "provider", to: "ledger", order: Order },
    },
  })
    .node("orders", {
      durable: { orders: partialMapOf(Order, oneOf("charging", "paid", "declined")) },
      requests: {
        place: {
          args: { order: Order },
          effect(me, { order }) {
            if (me.orders.has(order)) return;
            me.orders.set(order, "charging");
            me.send("provider", { type: "Charge", order });
          },
          until: (me, { order }) => me.orders.get(order) !== "charging",
        },
      },
      timers: {
        retry: {
          forEach: "orders",
          every: retryMs,
          guard: (me, order) => me.orders.get(order) === "charging",
          effect: (me, order) => me.send("provider", { type: "Charge", order }),
        },
      },
      on: {
        Charged(me, m) {
          if (me.orders.has(m.order)) me.orders.set(m.order, m.isPaid ? "paid" : "declined");
        },
      },
    })
    .node("provider", {
      on: {
        Charge(me, m) {
          me.send("orders", { type: "Charged", order: m.order, isPaid: true });
          me.send("ledger", { type: "Receipt", order: m.order });
        },
      },
    })
    .node("ledger", {
      durable: { receipts: partialMapOf(Order, boolean) },
      requests: {
        find: {
          args: { order: Order },
          effect() {},
          until: (me, { order }) => me.receipts.has(order),
        },
      },
      on: { Receipt: (me, m) => void me.receipts.set(m.order, true) },
    })
    .spec({});
};
