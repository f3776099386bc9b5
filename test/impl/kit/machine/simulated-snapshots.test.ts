// Under the checker and the simulator a replica has no supervisor. Its snapshots must still keep
// what JSON would change.
import { expect, test } from "vitest";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { dictionary } from "../../../../impl/kit/fields.ts";
import { loadReplica, saveReplica } from "../../../../impl/kit/log/snapshots.ts";
import { replicated } from "../../../../impl/kit/state-machine.ts";
import { deepFreeze } from "../../../../impl/runtime/plain-data.ts";
import { timedCluster } from "../timed-cluster.ts";

const book = replicated({
  name: "book",
  commands: { add: {} },
  results: { ok: {} },
  initial: () => ({ pages: [] as object[] }),
  apply: {
    add: ({ pages }) => {
      pages.push(dictionary());
      return { type: "ok" };
    },
  },
});

const getFirstPage = (state: unknown) => (state as { pages: object[] }).pages[0];

test("a checkpoint keeps a nested dictionary, which the checker has frozen, editable", () => {
  const replica = deepFreeze({ machine: { pages: [dictionary()] }, answered: {} });
  const saved = JSON.parse(JSON.stringify(saveReplica(replica, book)));
  const page = getFirstPage(loadReplica(replica, book, saved).machine);
  expect([Object.getPrototypeOf(page), Object.isFrozen(page)]).toEqual([null, false]);
});

test("a transfer keeps a nested dictionary", () => {
  const cluster = timedCluster(raft(book), ["a", "b", "c"], { keep: 1 });
  cluster.crash("c");
  cluster.fire("a", { type: "election" });
  for (let i = 0; i < 5; i++) {
    cluster.request("a", { type: "add" });
    cluster.run(100);
  }
  cluster.start("c");
  cluster.run(200);
  expect(Object.getPrototypeOf(getFirstPage(cluster.stateOf("c")?.machine))).toBeNull();
});
