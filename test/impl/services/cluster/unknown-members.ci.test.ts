// Every service whose members can change refuses to remove a name that is no member.
import { expect, test } from "vitest";
import { awaitRefusal } from "../../../support/await-refusal.ts";
import { withService } from "./any-service.ts";
import { sleep } from "./virtual-clock.ts";

test.each(["raft", "lock-service", "commit-coordinator", "gossip-membership"])(
  "%s refuses to remove a misspelt name, or one that it has removed",
  (name) =>
    withService(name, "abc", async ({ nodes }) => {
      const remove = (id: string) => nodes.a["remove-member"]({ id });
      expect(await awaitRefusal(remove("C"))).toBe("C is no member; those are a, b, c");
      expect((await remove("c")).type).toBe("members");
      expect(await awaitRefusal(remove("c"))).toBe("c is no member; those are a, b");
    }),
);

test("the database finishes an interrupted removal, and refuses a name that no group has", () =>
  withService("database", "abc", async ({ nodes: { a } }) => {
    await expect(a.removeMember("C")).rejects.toThrow("C is no member; those are a, b, c");
    const command = { type: "remove-member", id: "c" };
    await a.node.request({ type: "directory", of: 0, command });
    await sleep(2_000);
    await a.removeMember("c");
    expect(await a.members()).toMatchObject([{ id: "a" }, { id: "b" }]);
    await expect(a.removeMember("c", { force: true })).rejects.toThrow("c is no member");
  }));
