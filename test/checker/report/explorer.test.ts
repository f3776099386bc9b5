import { PassThrough, Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { exploreInTerminal } from "../../../checker/cli/explore/explore-in-terminal.ts";
import { twoClerks } from "./shop.ts";

/** Returns the answer to the last command. The first step lets clerk1 lock a row. */
const answer = async (...commands: string[]): Promise<string> => {
  const [input, output] = [Readable.from([["1", ...commands].join("\n")]), new PassThrough()];
  await exploreInTerminal(twoClerks, { from: 0, run: "" }, { input, output });
  return (await text(output.end())).split("\n> ").at(-2)!;
};

test("a program's disabled steps are explained in the user's terms", async () => {
  expect(await answer("r")).toMatchInlineSnapshot(`
    "  sell(clerk1): clerk[clerk1] is at commit
      sell(clerk2, count=1): its guard does not hold: me.db.canLock("stock", "pen")
        s.db.locks.stock[pen] is {by: clerk1, row: 1, written: true}
      sell(clerk2, count=2): its guard does not hold: me.db.canLock("stock", "pen")
        s.db.locks.stock[pen] is {by: clerk1, row: 1, written: true}
      commit(clerk2): clerk[clerk2] is at sell
      dbBreaksDeadlock(clerk1): only if the client is among transactions that wait for each other's locks
      dbBreaksDeadlock(clerk2): only if the client is among transactions that wait for each other's locks
      tillExpires(): only if the lease is held"
  `);
  expect(await answer("1", "r")).toContain("clerkCrashes(clerk1): only if the process is not done");
});

test.for([
  ["s.busy", "{clerk1}"],
  ["Clerk.filter((c) => !s.busy.has(c))", "[clerk2]"],
  ["s.wants.get(clerk1) + s.wants.size + s.db.stock.pen", "4"],
  ["s.clerk[clerk1].at", "commit"],
  ["busy", "ReferenceError: busy is not defined. The state is s, as in s.busy."],
  ["s.db.stock.pen = 0", expect.stringContaining("read only")],
  ["(", expect.stringContaining("SyntaxError")],
])("the explorer evaluates %s", async ([expression, value]) => {
  expect(await answer(`p ${expression}`)).toEqual(value);
});
