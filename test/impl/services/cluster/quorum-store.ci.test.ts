// Three healthy nodes of the quorum store, in virtual time.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "vitest";
import { startStore } from "../../../../impl/entries/quorum-store.ts";
import { withService } from "./any-service.ts";
import { addressOf, withCluster } from "./cluster.ts";
import { sleep } from "./virtual-clock.ts";

const NODES = ["a", "b", "c"];
const peers = Object.fromEntries(NODES.map((id) => [id, addressOf(id)]));

test("nodes with different quorums raise an alarm until they agree", () =>
  withCluster("raft", async ({ folder }) => {
    const lines: string[] = [];
    const open = (id: string, config = {}) =>
      startStore({
        id,
        peers,
        config,
        data: join(folder, id),
        log: (line) => lines.push(`${id}: ${line}`),
      });
    const stores = await Promise.all([open("a", { write: 1, read: 3 }), open("b"), open("c")]);
    const countAlarms = async () => {
      await sleep(3_000);
      const statuses = await Promise.all(stores.map(({ node }) => node.status()));
      return statuses.map(({ alarms = [] }) => alarms.length);
    };
    try {
      assert.deepEqual(await countAlarms(), [2, 1, 1]);
      assert.deepEqual(
        lines.filter((line) => line.startsWith("b: ALARM")),
        [
          "b: ALARM: node a has read 3 and write 1, but this node has read 2 and write 2; acknowledged writes can be lost until all nodes are restarted with the same settings",
        ],
      );
      await stores[0].close();
      stores[0] = await open("a");
      assert.deepEqual(await countAlarms(), [0, 0, 0]);
    } finally {
      await Promise.all(stores.map((store) => store.close()));
    }
  }));

test("the status names a key that an abandoned cas keeps from catching up, until it is read", () =>
  withService("quorum-store", "abc", async ({ nodes, start, stop }) => {
    const listBlocked = async () => {
      await sleep(1_000);
      const { also } = await nodes.c.status();
      assert.equal(also["catching up with"], 0);
      return [also["blocked keys"], also["first blocked key"]];
    };
    await Promise.all([stop("a"), stop("b")]);
    assert.equal((await nodes.c.cas({ key: "k", expected: null, value: "" })).type, "unavailable");
    await stop("c");
    await Promise.all([start("a"), start("b")]);
    await nodes.a.put({ key: "k", value: "new" });
    await stop("a");
    await Promise.all([start("a"), start("c")]);
    assert.deepEqual(await listBlocked(), [1, '"k"']);

    await nodes.a.get({ key: "k", r: 3, w: 3 });
    assert.deepEqual(await listBlocked(), [undefined, undefined]);
    await Promise.all([stop("a"), stop("b")]);
    assert.equal((await nodes.c.get({ key: "k", r: 1, w: 1 })).value, "new");
  }));
