// Tests the immutable ("plain") collections that a state holds: sets, sent messages (never
// removed), bags (unordered networks, which count copies) and channels (a queue for each sender and
// receiver). Effects edit them through immer's drafts. The ids 0, 1 and 2 print as p1, p2 and p3.

import { Immer, isDraft } from "immer";
import { describe, expect, test } from "vitest";
import {
  asSchema,
  type NetworkSchema,
  type SetSchema,
} from "../../../../checker/model/schema/schema.ts";
import { createPlainSet } from "../../../../checker/model/state/collections.ts";
import {
  createPlainBag,
  createPlainChannels,
  createPlainSent,
} from "../../../../checker/model/state/networks.ts";
import {
  ids,
  oneOf,
  ordered,
  range,
  record,
  sentMessages,
  setOf,
  tuple,
  unordered,
} from "../../../../specs/language/index.ts";
import {
  type EvaluatedQuantifier,
  withQuantifierListener,
} from "../../../../specs/language/quantify.ts";

const { produce } = new Immer();
const P = ids("p", 3);
const shapes = { Vote: { term: range(0, 3) }, Ping: {} };
const set = (atMost?: number) =>
  asSchema(setOf(tuple(P, oneOf("b", "a")), atMost === undefined ? {} : { atMost })) as SetSchema;
const sent = asSchema(
  sentMessages({ Prepared: { p: P }, Commit: {} }, { atMost: 2 }),
) as NetworkSchema;
const bag = (whenFull?: "loseNewest") =>
  asSchema(
    unordered({ between: P, messages: shapes, atMost: 3, ...(whenFull ? { whenFull } : {}) }),
  ) as NetworkSchema;
const queues = (whenFull?: "loseNewest") =>
  asSchema(
    ordered({ between: P, messages: shapes, atMost: 2, ...(whenFull ? { whenFull } : {}) }),
  ) as NetworkSchema;

const vote = (from: number, to: number, term: number) => ({ type: "Vote", from, to, term });
const ping = (from: number, to: number) => ({ type: "Ping", from, to });
/** Edits a collection as an effect would. */
const applyEdit = <T>(collection: T, edit: (draft: T) => void): T =>
  produce({ collection }, (draft) => edit(draft.collection as T)).collection as T;

describe("a set", () => {
  test("keeps its members sorted and unique, in whatever order they were added", () => {
    const one = createPlainSet(set(), [
      [2, "b"],
      [0, "a"],
      [0, "b"],
      [2, "b"],
    ]);
    expect([...one]).toEqual([
      [0, "b"],
      [0, "a"],
      [2, "b"],
    ]);
    const other = applyEdit(createPlainSet(set(), []), (draft) => {
      for (const member of [
        [0, "a"],
        [2, "b"],
        [0, "b"],
        [0, "a"],
      ])
        draft.add(member);
    });
    expect([...other]).toEqual([...one]);
    expect([one.size, one.has([0, "a"]), one.has([1, "a"]), one.has([9, "a"])]).toEqual([
      3,
      true,
      false,
      false,
    ]);
  });

  test("can be edited only through a draft, which leaves the original unchanged", () => {
    const before = createPlainSet(set(), [
      [0, "b"],
      [1, "b"],
    ]);
    const after = applyEdit(before, (draft) => {
      draft.remove([0, "b"]);
      draft.remove([2, "b"]);
    });
    expect([[...before], [...after]]).toEqual([
      [
        [0, "b"],
        [1, "b"],
      ],
      [[1, "b"]],
    ]);
    expect(applyEdit(before, (draft) => draft.add([1, "b"]))).toBe(before);
    expect([...applyEdit(before, (draft) => draft.assign([[2, "a"]]))]).toEqual([[2, "a"]]);
    expect([...applyEdit(before, (draft) => draft.assign(draft.filter(([p]) => p > 0)))]).toEqual([
      [1, "b"],
    ]);
    expect(applyEdit(before, (draft) => draft.clear()).size).toBe(0);
    expect(() => before.add([2, "a"])).toThrow(TypeError);
  });

  test("rejects a member outside its domain, and more members than atMost", () => {
    const full = createPlainSet(set(1), [[0, "b"]]);
    expect(() => applyEdit(full, (draft) => draft.add([0, "c"]))).toThrow(
      /setOf\(.*\) was given .*\[1\] is "c", outside oneOf\(b, a\)\. Widen the domain/,
    );
    expect(() => applyEdit(full, (draft) => draft.add([1, "b"]))).toThrow(
      /is full: \(p2, b\) would be one more than its 1 members\. Raise atMost/,
    );
    expect(() =>
      createPlainSet(set(1), [
        [0, "b"],
        [1, "b"],
      ]),
    ).toThrow("is full");
    expect(applyEdit(full, (draft) => draft.add([0, "b"]))).toBe(full);
  });
});

describe("sent messages", () => {
  test("are sorted, unique, bounded, and can be queried by field", () => {
    const messages = applyEdit(createPlainSent(sent, []), (draft) => {
      draft.add({ type: "Commit" });
      draft.add({ type: "Prepared", p: 1 });
      draft.add({ type: "Commit" });
    });
    expect([...messages]).toEqual([{ type: "Prepared", p: 1 }, { type: "Commit" }]);
    expect(messages.where({ type: "Prepared", p: 1 })).toEqual([{ type: "Prepared", p: 1 }]);
    expect(messages.where({ type: "Prepared", p: 0 })).toEqual([]);
    expect(messages.receivable("Commit")).toEqual([{ type: "Commit" }]);
    expect(() => applyEdit(messages, (draft) => draft.add({ type: "Prepared", p: 2 }))).toThrow(
      "Raise atMost",
    );
  });

  test("members are never drafted by immer", () => {
    const members = asSchema(setOf(record({ p: P }))) as SetSchema;
    applyEdit(createPlainSet(members, [{ p: 1 }]), (draft) => {
      for (const member of draft) expect(isDraft(member)).toBe(false);
      expect(isDraft(draft.filter(() => true)[0])).toBe(false);
    });
  });
});

describe("a bag", () => {
  // A bag is created from pairs of a message and its number of copies.
  const twoCopies = createPlainBag(bag(), [[vote(0, 1, 2), 2]], "network");

  test("counts copies, and iterates each message once", () => {
    expect([
      twoCopies.size,
      twoCopies.copies(vote(0, 1, 2)),
      twoCopies.copies(vote(0, 1, 1)),
      [...twoCopies].length,
    ]).toEqual([2, 2, 0, 1]);
    const after = applyEdit(twoCopies, (draft) => {
      draft.send(ping(2, 0));
      draft.consume(vote(0, 1, 2));
    });
    expect([...after.entries()]).toEqual([
      [vote(0, 1, 2), 1],
      [ping(2, 0), 1],
    ]);
    expect([...applyEdit(after, (draft) => draft.consume(ping(2, 0))).entries()]).toEqual([
      [vote(0, 1, 2), 1],
    ]);
  });

  test("sends a reply to the sender of the request", () => {
    const after = applyEdit(twoCopies, (draft) => draft.reply(vote(0, 1, 2), { type: "Ping" }));
    expect([...after.entries()]).toEqual([
      [vote(0, 1, 2), 1],
      [ping(1, 0), 1],
    ]);
  });

  test("rejects overflow unless it is loseNewest, and rejects absent or invalid messages", () => {
    const fill = (whenFull?: "loseNewest") =>
      applyEdit(createPlainBag(bag(whenFull), [[ping(0, 1), 2]], "network"), (draft) => {
        draft.send(ping(1, 0));
        draft.send(ping(2, 0));
      });
    expect(() => fill()).toThrow(
      "network is full: Ping(from=p3, to=p1) would be one more than the 3 that can be in flight. Raise atMost, or limit the size in a guard or with the within option.",
    );
    expect([...fill("loseNewest").entries()]).toEqual([
      [ping(0, 1), 2],
      [ping(1, 0), 1],
    ]);
    expect(() => applyEdit(twoCopies, (draft) => draft.consume(ping(0, 1)))).toThrow(
      "network was asked to consume Ping(from=p1, to=p2), which is not in flight",
    );
    expect(() => applyEdit(twoCopies, (draft) => draft.send(vote(0, 1, 9)))).toThrow(
      "where Vote.term is 9, outside range(0, 3)",
    );
  });
});

describe("channels", () => {
  const channels = createPlainChannels(
    queues(),
    [vote(1, 0, 2), ping(0, 1), vote(1, 0, 1)],
    "network",
  );

  test("keep each queue's order, and yield by sender and receiver", () => {
    expect([...channels]).toEqual([ping(0, 1), vote(1, 0, 2), vote(1, 0, 1)]);
    expect(channels.receivable()).toEqual([ping(0, 1), vote(1, 0, 2)]);
    expect(channels.receivable("Vote")).toEqual([vote(1, 0, 2)]);
    expect([
      channels.has(vote(1, 0, 1)),
      channels.has(vote(0, 1, 1)),
      channels.copies(vote(1, 0, 2)),
    ]).toEqual([true, false, 1]);
  });

  test("keep duplicates, which where() returns only once", () => {
    const twice = createPlainChannels(queues(), [ping(0, 1), ping(0, 1)], "network");
    expect([
      [...twice].length,
      twice.copies(ping(0, 1)),
      twice.where({ type: "Ping" }).length,
      twice.size,
    ]).toEqual([2, 2, 1, 2]);
    expect([...applyEdit(twice, (draft) => draft.consume(ping(0, 1)))]).toEqual([ping(0, 1)]);
  });

  test("allow only the head of a queue to be consumed, and bound each queue separately", () => {
    const after = applyEdit(channels, (draft) => draft.consume(vote(1, 0, 2)));
    expect([...after]).toEqual([ping(0, 1), vote(1, 0, 1)]);
    expect(() => applyEdit(channels, (draft) => draft.consume(vote(1, 0, 1)))).toThrow(
      "which is not first in its queue",
    );
    expect(() => applyEdit(channels, (draft) => draft.consume(ping(2, 2)))).toThrow(
      "which is not first in its queue",
    );
    expect(() => applyEdit(channels, (draft) => draft.send(ping(1, 0)))).toThrow(
      "one more than the 2 of the queue from p2 to p1",
    );
    expect([...applyEdit(channels, (draft) => draft.send(ping(0, 1)))]).toEqual([
      ping(0, 1),
      ping(0, 1),
      vote(1, 0, 2),
      vote(1, 0, 1),
    ]);
    const lossy = createPlainChannels(queues("loseNewest"), [ping(0, 1), ping(0, 1)], "network");
    expect(applyEdit(lossy, (draft) => draft.send(vote(0, 1, 0)))).toBe(lossy);
  });
});

test("a quantifier reports its result to the listener, with the name of its collection", () => {
  const reports: EvaluatedQuantifier[] = [];
  withQuantifierListener(
    (quantified) => void reports.push(quantified),
    () => {
      createPlainSet(set(), [[0, "a"]]).some(() => true);
      createPlainBag(bag(), [[ping(0, 1), 1]], "network").every((m) => m.from > 0);
    },
  );
  expect(
    // `because` lists the members that decided the result.
    reports.map(({ over, quantifier, result, because }) => [over, quantifier, result, because]),
  ).toEqual([
    ["setOf(tuple(p, oneOf(b, a)))", "some", true, [[0, "a"]]],
    ["network", "every", false, [ping(0, 1)]],
  ]);
});
