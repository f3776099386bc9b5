// A correct run that outgrows an instance of the catalogue must not be blamed on the code.
import { expect, test } from "vitest";
import { instance, Matcher } from "../../../checker/index.ts";
import { raft } from "../../../specs/consensus/raft/raft.ts";
import {
  type AnySpec,
  duplicates,
  type Instance,
  ids,
  spec,
  unordered,
} from "../../../specs/language/index.ts";
import { cacheAside } from "../../../specs/patterns/cache-aside.ts";

const followActions = (target: Instance<AnySpec>, actions: readonly unknown[]) => {
  const matcher = new Matcher(target);
  matcher.start();
  return actions.map((does) => matcher.step({ does } as never).verdict);
};

const oneTerm = instance(raft, { servers: 1, terms: 1, entries: 1, inFlight: 1 });

test.each(["timeout", { action: "timeout", args: { i: 0 } }])(
  "a second election in one term is inconclusive: %j",
  (timeout) => {
    expect(followActions(oneTerm, [timeout, timeout])).toEqual(["conforms", "inconclusive"]);
  },
);

test("a leader that times out diverges, even in the last term", () => {
  const verdicts = followActions(oneTerm, ["timeout", "becomeLeader", "timeout"]);
  expect(verdicts).toEqual(["conforms", "conforms", "diverges"]);
});

test("a bound can be the guard of one step of a program", () => {
  const noWrites = instance(cacheAside, { readers: 1, writes: 0, leases: true });
  expect(followActions(noWrites, ["writeDb"])).toEqual(["inconclusive"]);
});

test("one more copy of a message than duplicates allows is inconclusive", () => {
  const Node = ids("node", 2);
  const [from, to] = Node.values;
  const network = unordered({ between: Node, messages: { Ping: {} }, atMost: 3 });
  const link = () =>
    spec({
      name: "link",
      state: { network },
      init: { network: [{ type: "Ping", from, to }] },
      actions: { repeat: duplicates(network, { copies: 2 }) },
    });
  const repeat = { action: "repeat", args: { message: { type: "Ping", from, to } } };
  expect(followActions(instance(link, {}), [repeat, repeat])).toEqual(["conforms", "inconclusive"]);
});
