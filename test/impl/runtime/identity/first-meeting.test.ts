import { expect, test } from "vitest";
import { haveDisjointMajorities } from "../../../../impl/runtime/identity/first-meeting.ts";
import { instance } from "../../../../specs/language/index.ts";
import { isLarge } from "../../../large.ts";
import { checkQuickly } from "../../../support/check-quickly.ts";
import { type Deployment, firstMeeting, listMajorities, type Rule } from "./first-meeting.ts";

const withList = (disks: string, list = disks) =>
  Object.fromEntries([...disks].map((disk) => [disk, list]));

const moving = { first: withList("abcd", "abc"), members: ["abc", "abcd", "bcd"] };
const growing = { first: { a: "a", ...withList("bc", "abc") }, members: ["a"], isSlip: true };
const growingToFive = {
  first: { ...withList("ab", "abc"), ...withList("cde", "abcde") },
  members: ["abc"],
  isSlip: true,
};
const emptiedFounder = {
  first: { ...withList("abc", "a"), A: "A" },
  members: ["a", "ab", "abc"],
  emptied: "A",
  isSlip: true,
};

const DEPLOYMENTS = {
  "three founders": { first: withList("abc"), members: ["abc"] },
  "five founders": { first: withList("abcde"), members: ["abcde"] },
  "a founder with a shorter list": {
    first: { a: "ab", ...withList("bc", "abc") },
    members: ["ab"],
  },
  "a node that joins": moving,
  "a late founder with new peers": { ...moving, peers: { c: "bcd" } },
  "a reused name": { first: { ...withList("abc"), C: "ab" }, members: ["abc", "ab", "abC"] },
  "a founder that misses four changes": {
    first: { ...moving.first, e: "bcd" },
    members: [...moving.members, "bcde", "cde"],
  },
  "a longer list": { ...growing, peers: { a: "abc" } },
  "a longer list while all answer": { ...growing, peers: { a: "abc" }, allAnswer: true },
  "a longer list and add-member": { ...growing, members: ["a", "ab"] },
  "a list of five": growingToFive,
  "a list of five while all answer": { ...growingToFive, allAnswer: true },
  "an empty folder": emptiedFounder,
  "an empty folder while all call": { ...emptiedFounder, allAnswer: true },
  "two empty folders while all call": {
    first: { ...withList("abc", "ab"), ...withList("AB") },
    members: ["ab", "abc"],
    emptied: "AB",
    isSlip: true,
    allAnswer: true,
  },
} satisfies Record<string, Deployment>;

const CASES: [deployment: keyof typeof DEPLOYMENTS, rule: Rule, broken: string][] = [
  ["three founders", "real", "nothing"],
  ["five founders", "real", "nothing"],
  ["five founders", "strict", "neverRefusedForGood"],
  ["a founder with a shorter list", "real", "nothing"],
  ["a founder with a shorter list", "strict", "foundersNeverWait"],
  ["a node that joins", "real", "nothing"],
  ["a late founder with new peers", "real", "nothing"],
  ["a late founder with new peers", "strict", "neverRefusedForGood"],
  ["a reused name", "real", "nothing"],
  ["a founder that misses four changes", "real", "nothing"],
  ["a longer list", "real", "nothing"],
  ["a longer list", "none", "neverMixed"],
  ["a longer list while all answer", "real", "nothing"],
  ["a longer list while all answer", "none", "noSecondCluster"],
  ["a list of five while all answer", "real", "nothing"],
  ["an empty folder", "real", "nothing"],
  ["an empty folder while all call", "real", "nothing"],
  ["an empty folder while all call", "hasty", "noSecondCluster"],
  ["an empty folder while all call", "none", "noSecondCluster"],
  ["two empty folders while all call", "real", "nothing"],
  ["two empty folders while all call", "hasty", "noSecondCluster"],
  // The rule's limit: nodes that met while one was empty trust each other from then on.
  ["a longer list and add-member", "real", "neverMixed"],
  ["a list of five", "real", "neverMixed"],
];

test.each(CASES.filter(([name]) => isLarge || Object.keys(DEPLOYMENTS[name].first).length < 5))(
  "%s, under the rule %j, breaks %s",
  async (name, rule, broken) => {
    const result = await checkQuickly(
      instance(
        firstMeeting,
        { ...DEPLOYMENTS[name], rule },
        { name: "deployment", deadlockAllowed: "meetings end" },
      ),
      { workers: 1 },
    );
    expect(result).toMatchObject(
      broken === "nothing"
        ? { verdict: "verified" }
        : { verdict: "violated", violations: [{ property: broken }] },
    );
  },
);

test("haveDisjointMajorities agrees with a search of all majorities", () => {
  const lists = Array.from({ length: 31 }, (_, i) =>
    [..."abcde"].filter((_, bit) => ((i + 1) >> bit) & 1),
  );
  for (const first of lists)
    for (const second of lists) {
      const [ours, theirs] = [first, second].map((list) => listMajorities(list.join("")));
      const isFound = ours.some((one) =>
        theirs.some((other) => !one.some((id) => other.includes(id))),
      );
      expect(haveDisjointMajorities(first, second), `${first} and ${second}`).toBe(isFound);
    }
});
