// Three kinds of links, each built on the one before: a fair-loss link, a stubborn link, a perfect
// link.
import { expect, test } from "vitest";
import { follow } from "../../../checker/index.ts";
import * as links from "../../../specs/dissemination/links.instances.ts";
import { testProtocol } from "../test-protocol.ts";

// Model-checks the spec. Its instances (fixed sizes and settings) must have their recorded verdicts
// and state counts, and its mutants (deliberate bugs) must violate the properties that they name.
// Only the smallest of each are checked here. The long suite checks all in turn.
testProtocol(links);

const data = { type: "Data", from: "a", to: "b", message: "sent" } as const;

const sendOne = (link: "fair-loss" | "stubborn" | "perfect") => {
  const constants = { link, messages: ["sent", "unsent"] };
  const run = follow(links.links, constants, { names: { site: ["a", "b"] } });
  run.send({ message: "sent" });
  return run;
};

test.each(["fair-loss", "stubborn", "perfect"] as const)(
  "a run of a %s link is finished once it has delivered all that was sent",
  (link) => {
    const run = sendOne(link);
    expect(run.$report().text).toContain("unfinished");
    run.deliver({ m: data });
    expect(run.$finish().text).not.toContain("unfinished");
  },
);

test.each([
  ["fair-loss", true],
  ["stubborn", false],
  ["perfect", false],
] as const)("a run of a %s link that has lost its message is finished: %s", (link, isFinished) => {
  const run = sendOne(link);
  run.lose({ message: data });
  expect(run.$report().text.includes("unfinished")).toBe(!isFinished);
});
