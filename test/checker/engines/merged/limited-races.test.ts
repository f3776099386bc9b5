import { describe, expect, test } from "vitest";
import { checkWithoutAudits } from "../../../../checker/check/check.ts";
import { resultText } from "../../../../checker/index.ts";
import type { Untyped } from "../../../../checker/model/schema/schema.ts";
import {
  boolean,
  eventually,
  infinitelyOften,
  mapOf,
  oneOf,
  range,
  unordered,
} from "../../../../specs/language/index.ts";
import { buildDuel, type Duel } from "./limited-duel.ts";
import { always, step } from "./liveness-traps.ts";
import {
  buildTermDesign,
  fault,
  finish,
  isOpen,
  nextTerm,
  request,
  timeout,
} from "./recovery-traps.ts";

const checkMerged = (instance: Untyped) => checkWithoutAudits(instance, { engine: "merged" });

describe("a duel of proposers that a limit ends", () => {
  const isLow = (s: Untyped) => Math.max(s.proposer.p.ballot, s.proposer.q.ballot) < 7;
  const ONCE: Duel = {
    mayHurry: (s, p) => s.proposer[p].tries < 1,
    count: (s, p) => s.proposer[p].tries++,
  };

  test.for<[string, Duel, RegExp]>([
    [
      "on a ballot that the bound does not read",
      { boundsEpoch: true, mayHurry: isLow },
      /until retry stops at proposer\[\]\.ballot = 7, where its guard is false/,
    ],
    [
      "in a handler",
      { boundsEpoch: true, mayHurry: isLow, retriesInHandler: true },
      /until giveWay stops at proposer\[\]\.ballot = 7\./,
    ],
    [
      "with two acceptors",
      { boundsEpoch: true, mayHurry: isLow, retriesInHandler: true, acceptors: 2 },
      /until giveWay stops/,
    ],
    [
      "on a proposer's own ballot, which allows one retry",
      { mayHurry: (s, p) => s.proposer[p].ballot < 2 },
      /retry stops raising proposer\[\]\.ballot at 2, where its guard is false/,
    ],
    [
      "as low as the bound, in a handler",
      {
        mayHurry: (s) => s.proposer.p.ballot < 3 && s.proposer.q.ballot < 3,
        retriesInHandler: true,
      },
      /giveWay stops raising proposer\[\]\.ballot/,
    ],
    ["of one retry", ONCE, /until retry stops at proposer\[\]\.tries = 1/],
    [
      "of one retry in a handler",
      { ...ONCE, retriesInHandler: true },
      /until giveWay stops at proposer\[\]\.tries = 1/,
    ],
  ])("is not verified, and the step is named: a limit %s", async ([, duel, advice]) => {
    const { verdict, message } = await checkMerged(buildDuel(duel));
    expect(verdict).toBe("incomplete");
    expect(message).toMatch(advice);
  });

  test.for([false, true])(
    "is verified if the proposers wait for a timeout instead (boundsEpoch: %s)",
    async (boundsEpoch) => {
      const result = await checkMerged(buildDuel({ boundsEpoch, mayHurry: () => false }));
      expect(result.verdict, resultText(result)).toBe("verified");
    },
  );
});

describe("steps that repeat until a number stops them", () => {
  const Index = range(0, 6);
  const build = (actions: object, members = {}, options = {}) =>
    buildTermDesign({
      options,
      parts: () => ({
        state: { copied: Index, written: Index, isBusy: boolean },
        init: { copied: 0, written: 5, isBusy: false },
        actions,
        ...members,
      }),
    });
  /** A fault makes the design take one more term, so that no limit on the term shows. */
  const RESTART = {
    retry: timeout(
      (s) => s.term < 3 || s.flag,
      (s) => [nextTerm(s), (s.flag = false)],
    ),
    restart: fault(isOpen, (s) => (s.flag = true)),
  };
  const copyWhile = (mayCopy: (s: Untyped) => boolean, takesTerm = false) => ({
    ...RESTART,
    read: step(
      (s) => s.term > 2 && !s.isBusy && mayCopy(s),
      (s) => [(s.isBusy = true), takesTerm && nextTerm(s)],
    ),
    copy: step(
      (s) => s.isBusy,
      (s) => [s.copied++, (s.isBusy = false)],
    ),
  });
  /** With this fault, a real run can take any number of terms. */
  const ABORT = { abort: fault(always, (s) => (s.isBusy = false)) };
  const listLimitLines = async (instance: Untyped) => {
    const result = await checkMerged(instance);
    expect(result.verdict, resultText(result)).toBe("verified");
    return result.assumptions!.filter((line) => line.includes("the same limit"));
  };
  const ASSUMED =
    "the real system has the same limit on copied. Without it, some steps could repeat forever and miss the goal";
  const isShort = (s: Untyped) => s.copied < 4;
  const finishAtEnd = step((s) => !isShort(s), finish);
  const COUNTED = { liveness: { served: eventually((s: Untyped) => !isShort(s)) } };

  test("pass with that assumption if the goal needs all of them", async () => {
    const design = build({ ...copyWhile(isShort), finish: finishAtEnd });
    expect(await listLimitLines(design)).toEqual([ASSUMED]);
  });

  test.for([false, true])(
    "pass quietly if the goal counts them (takesTerm: %s)",
    async (takesTerm) => {
      expect(
        await listLimitLines(build({ ...copyWhile(isShort, takesTerm), ...ABORT }, COUNTED)),
      ).toEqual([]);
    },
  );

  test("pass with that assumption if each needs a timeout, as a retry with a new id does", async () => {
    const { read, ...others } = copyWhile(isShort);
    const actions = { ...others, read: { ...read, role: "timeout" }, finish: finishAtEnd };
    expect(await listLimitLines(build(actions))).toEqual([ASSUMED]);
    const { message } = await checkMerged(build(actions, {}, { realLimits: [] }));
    expect(message).toContain('add realLimits: ["copied"]');
  });

  test("pass quietly if each needs a timeout, and the last one sets their count back", async () => {
    const { read, ...others } = copyWhile((s) => isShort(s) && isOpen(s));
    const takeOver = step(
      (s) => !isShort(s),
      (s) => [finish(s), (s.copied = 0)],
    );
    const actions = { ...others, read: { ...read, role: "timeout" }, takeOver };
    expect(await listLimitLines(build(actions))).toEqual([]);
  });

  test("pass with that assumption if a test in the effect ends them after only two", async () => {
    const Copy = range(0, 2);
    const net = unordered({
      between: oneOf("a", "b"),
      messages: { Copy: { copied: Copy } },
      atMost: 9,
    });
    const resend = (s: Untyped) => {
      s.copied = Math.min(2, s.copied + 1);
      const m = { type: "Copy", from: "a", to: "b", copied: s.copied };
      if (!s.net.has(m)) s.net.send(m);
    };
    const actions = {
      ...RESTART,
      resend: step((s) => s.term > 2 && isOpen(s), resend),
      install: {
        params: { m: net.any("Copy") },
        ...step(always, (s, { m }) => [s.net.consume(m), m.copied === s.copied && finish(s)]),
      },
    };
    const members = { state: { copied: Copy, net }, init: { copied: 0 } };
    expect(await listLimitLines(build(actions, members))).toEqual([ASSUMED]);
  });

  test("pass quietly if they catch up with another number", async () => {
    const actions = {
      ...copyWhile((s) => s.copied < s.written),
      finish: step((s) => s.term > 2 && !s.isBusy, finish),
    };
    expect(await listLimitLines(build(actions))).toEqual([]);
  });

  test("pass quietly if the goal does not wait for them", async () => {
    const actions = { ...copyWhile(isShort), finish: step((s) => s.term > 2, finish) };
    expect(await listLimitLines(build(actions))).toEqual([]);
  });

  test("pass quietly if a timeout ends them anyway", async () => {
    const actions = { ...copyWhile(isShort), finish: timeout((s) => s.term > 2, finish) };
    expect(await listLimitLines(build(actions))).toEqual([]);
  });

  test("pass with that assumption if they are requests that could starve the goal", async () => {
    const { read, ...others } = copyWhile(isShort);
    const actions = {
      ...others,
      read: { ...read, role: "request" },
      finish: step((s) => s.term > 2 && !s.isBusy, finish),
    };
    expect(await listLimitLines(build(actions))).toEqual([ASSUMED]);
  });

  test("are refused if they starve the goal, although another node has counted as far", async () => {
    const Node = oneOf("a", "b");
    const { copy: _, read, ...others } = copyWhile((s) => s.uses.a < 2 && s.uses.b > 0);
    const actions = {
      ...others,
      join: step(
        (s) => s.uses.b === 0,
        (s) => s.uses.b++,
      ),
      read: step(read.guard, (s) => [s.uses.a++, (s.isBusy = true)]),
      release: step(always, (s) => (s.isBusy = false)),
      finish: step((s) => s.term > 2 && !s.isBusy, finish),
    };
    const members = {
      state: { uses: mapOf(Node, Index), isBusy: boolean },
      init: { uses: 0, isBusy: false },
    };
    const { message } = await checkMerged(build(actions, members));
    expect(message).toContain("until read stops at uses[] = 2");
  });

  describe.for([
    ["without a fault", {}],
    ["or more after a fault", ABORT],
  ] as const)("and take one term each, %s", ([, faults]) => {
    const upload = { ...copyWhile(isShort, true), ...faults, finish: finishAtEnd };

    test("are refused, with the name for realLimits", async () => {
      const { verdict, message } = await checkMerged(build(upload));
      expect(verdict).toBe("incomplete");
      expect(message).toContain('add realLimits: ["copied"]');
    });

    test("pass with that assumption if realLimits lists the number", async () => {
      expect(await listLimitLines(build(upload, {}, { realLimits: ["copied"] }))).toEqual([
        ASSUMED,
      ]);
    });

    test("are still refused if realLimits lists another number", async () => {
      const { verdict } = await checkMerged(build(upload, {}, { realLimits: ["written"] }));
      expect(verdict).toBe("incomplete");
    });

    test("are still refused if realLimits lists the term", async () => {
      const { verdict, message } = await checkMerged(build(upload, {}, { realLimits: ["term"] }));
      expect(verdict).toBe("incomplete");
      expect(message).toContain("realLimits lists term");
    });

    test("give an error that lists the numbers if realLimits misspells one", async () => {
      const { verdict, message } = await checkMerged(build(upload, {}, { realLimits: ["copy"] }));
      expect(verdict).toBe("error");
      expect(message).toContain('unknown number "copy"; the numbers are term, copied');
    });
  });
});

describe("a correct design whose limit ends no retries", () => {
  const build = (members: object, options = {}) =>
    buildTermDesign({ options, parts: () => members as Untyped });
  const listLimits = async (instance: Untyped) => {
    const result = await checkMerged(instance);
    expect(result.verdict, resultText(result)).toBe("verified");
    const { limits = [] } = result.properties.served.recovery!;
    expect(/holds .*given the limit on (\w+)/.exec(resultText(result))?.slice(1) ?? []).toEqual(
      limits,
    );
    return limits;
  };
  const elect = timeout(isOpen, (s) => [nextTerm(s), finish(s)]);

  test("passes quietly if a budget of crashes keeps the term from rising further", async () => {
    const crash = fault(
      (s) => s.done && s.crashes < 2,
      (s) => [s.crashes++, (s.done = false)],
    );
    const design = build({
      state: { crashes: range(0, 2) },
      init: { crashes: 0 },
      actions: { elect, crash },
      liveness: { served: infinitelyOften((s: Untyped) => s.done) },
    });
    expect(await listLimits(design)).toEqual([]);
  });

  test("passes quietly if it gives up only in a term that no recovery reaches", async () => {
    const actions = {
      call: timeout(isOpen, (s) => (s.term < 3 ? [nextTerm(s), (s.flag = true)] : finish(s))),
      lose: fault(always, (s) => (s.flag = false)),
      answer: step((s) => s.flag, finish),
    };
    expect(await listLimits(build({ actions }))).toEqual([]);
  });

  test("passes if each of a few requests takes a term, and names their limit", async () => {
    const design = build({
      state: { submitted: range(0, 3), queued: range(0, 2) },
      init: { submitted: 0, queued: 0 },
      actions: {
        submit: request(
          (s) => s.queued < 2 && s.submitted < 3,
          (s) => [s.submitted++, s.queued++],
        ),
        join: timeout(
          (s) => !s.flag && s.queued > 0,
          (s) => [nextTerm(s), (s.flag = true)],
        ),
        work: step(
          (s) => s.flag && s.queued > 0,
          (s) => [s.queued--, (s.flag = false)],
        ),
        evict: fault(always, (s) => (s.flag = false)),
      },
      liveness: { served: infinitelyOften((s: Untyped) => s.queued === 0) },
    });
    expect(await listLimits(design)).toEqual(["submitted"]);
  });

  test("passes quietly if each success empties a queue that no retry fills", async () => {
    const design = build({
      state: { queued: range(0, 1) },
      init: { queued: 0 },
      actions: {
        submit: request(
          (s) => s.queued === 0,
          (s) => s.queued++,
        ),
        join: step(
          (s) => !s.flag && s.queued > 0,
          (s) => [nextTerm(s), (s.flag = true)],
        ),
        work: step(
          (s) => s.flag,
          (s) => [s.queued--, (s.flag = false)],
        ),
      },
      liveness: { served: infinitelyOften((s: Untyped) => s.queued === 0) },
    });
    expect(await listLimits(design)).toEqual([]);
  });

  /** A client dials again at once, twice after each timeout. Each failure discards a stale socket. */
  const RECONNECT = {
    state: { retries: range(0, 2), stale: range(0, 2) },
    init: { retries: 0, stale: 0 },
    actions: {
      dial: timeout(
        (s) => isOpen(s) && !s.flag,
        (s) => [nextTerm(s), (s.flag = true), (s.retries = 0)],
      ),
      connect: step(
        (s) => isOpen(s) && s.flag,
        (s) => {
          if (s.stale === 0) return finish(s);
          s.stale--;
          return s.retries < 2 ? [nextTerm(s), s.retries++] : (s.flag = false);
        },
      ),
      outage: fault(isOpen, (s) => (s.stale = 2)),
    },
  };
  /** Only a restart takes a term, and a follower needs five steps to catch up. */
  const CATCH_UP = {
    state: { copied: range(0, 12) },
    init: { copied: 0 },
    actions: {
      crash: fault(always, (s) => (s.flag = true)),
      restart: step(
        (s) => s.flag,
        (s) => [nextTerm(s), (s.flag = false)],
        "recovery",
      ),
      copy: step(
        (s) => s.copied < 5,
        (s) => s.copied++,
      ),
      finish: step((s) => s.copied === 5, finish),
    },
  };

  /** The same with two actions, so that neither looks like a clock. */
  const READ_AND_COPY = {
    ...CATCH_UP,
    state: { ...CATCH_UP.state, isBusy: boolean },
    init: { copied: 0, isBusy: false },
    actions: {
      ...CATCH_UP.actions,
      read: timeout(
        (s) => s.copied < 5,
        (s) => (s.isBusy = true),
      ),
      copy: step(
        (s) => s.isBusy,
        (s) => [s.copied++, (s.isBusy = false), (s.done = s.copied === 5)],
      ),
    },
  };

  describe.for([
    ["a timeout sets its count of quick retries back", RECONNECT, "retries"],
    ["a step that only counts must run out before the goal", CATCH_UP, "copied"],
    [
      "the goal does not wait for a step that only counts",
      { ...CATCH_UP, actions: { ...CATCH_UP.actions, finish: step(always, finish) } },
      "copied",
    ],
    ["no retry takes a term, and another number counts work", READ_AND_COPY, "copied"],
  ] as const)("if %s", ([, members, number]) => {
    test("passes, and names the limit", async () => {
      expect(await listLimits(build(members))).toEqual([number]);
    });

    test("is refused if realLimits is given, and lacks that number", async () => {
      const { verdict, message } = await checkMerged(build(members, { realLimits: [] }));
      expect(verdict).toBe("incomplete");
      expect(message).toContain(`realLimits: ["${number}"]`);
    });
  });
});
