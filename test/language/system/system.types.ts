// Compile-time tests of what `system` infers.
import { boolean, counter, type Me, opaque, partialMapOf, system } from "../../../specs/language/index.ts";

const Order = opaque("order", 2);
const fields = { orders: partialMapOf(Order, boolean), count: counter(2) };
const bump = (me: Me<typeof fields>): void => void me.count++;

export const shop = system({ name: "shop", messages: {} }).node("shop", {
  durable: fields,
  timers: {
    expire: {
      forEach: "orders",
      after: 10,
      choose: { ok: boolean },
      guard: (me, key) => me.orders.has(key),
      effect(me, key, { ok }) {
        me.orders.set(key, ok);
        me.resetTimer("expire", key);
      },
    },
    idle: {
      after: 10,
      choose: { ok: boolean },
      effect(me, { ok }) {
        if (ok) bump(me);
        me.resetTimer("idle");
        // @ts-expect-error: a timer with forEach needs its key.
        me.resetTimer("expire");
      },
    },
  },
});
