// The system that wrote the samples in stored/. It has each kind of type, and `edit` makes each kind
// of change. Do not change its durable fields: every later release must open these samples.
import {
  boolean,
  counter,
  ids,
  instant,
  listOf,
  mapOf,
  oneOf,
  opaque,
  optional,
  partialMapOf,
  range,
  record,
  setOf,
  system,
  tuple,
  union,
  variants,
} from "../../../specs/language/index.ts";
import type { Untyped } from "../../../specs/language/system/definition.ts";

const [Peer, Seat, Key, Count] = [ids("peer", 1), ids("seat", 2), opaque("key", 2), counter(2)];

/** A release with coupons wrote first, and was rolled back. So the samples have fields set aside. */
export const sample = (hasCoupons: boolean): Untyped => {
  const coupon = hasCoupons ? { coupon: optional(Key) } : {};
  return (system as Untyped)({ name: "sample", version: 3 })
    .node(Peer, {
      durable: {
        rooms: partialMapOf(Key, record({ nights: Count, ...coupon } as Untyped) as Untyped),
        credit: mapOf(Key, range(0, 9)),
        isTaken: mapOf(Seat, boolean),
        queue: listOf(tuple(Count, oneOf("in", "out")), { atMost: 2 }),
        guests: setOf(Key),
        last: optional(variants({ Booked: { key: Key }, Closed: {} })),
        owner: union(Seat, oneOf("nobody")),
        since: optional(instant),
      },
      init: { credit: 5, owner: "nobody" },
      requests: {
        edit: {
          args: { key: Key, gone: Key },
          effect(me: Untyped, { key, gone }: Untyped) {
            me.rooms.set(key, { nights: me.queue.length, ...(hasCoupons && { coupon: key }) });
            me.rooms.delete(gone);
            me.credit[key]--;
            me.isTaken[1] = true;
            me.queue.push([me.rooms.size, "in"], [me.guests.size, "out"]);
            me.queue.shift();
            me.guests.add(key);
            me.guests.delete(gone);
            me.last = { type: "Booked", key };
            me.owner = 1;
          },
        },
      },
    })
    .spec({ clock: { skewMs: 1_000 } });
};
