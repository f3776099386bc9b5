// Checks CASPaxos against its replacement spec with more faults, and with seeded bugs.
import { expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos.ts";
import { mutate } from "../../../impl/kit/protocol.ts";
import { seedCount } from "../../large.ts";
import { followReplacement } from "./cas-paxos-replacement.ts";

test("random runs with a disk loss, a crash and a retry conform to the spec", () => {
  expect(followReplacement(casPaxos, 1, seedCount(40))).toEqual({ never: [] });
});

const { Recalled, Fenced } = casPaxos.receive;
const mutants = Object.entries({
  "votes before it has caught up": mutate(casPaxos, { apply: { Joining: () => {} } }),
  "discards the recalled registers": mutate(casPaxos, {
    receive: {
      Recalled: (node, message, from) => Recalled(node, { ...message, registers: [] }, from),
    },
  }),
  "answers to rounds from before the loss": mutate(casPaxos, {
    receive: { Fenced: (node, message, from) => Fenced(node, { ...message, round: 0 }, from) },
  }),
});
test.each(mutants)("a node that %s diverges from the spec", (_, mutant) => {
  expect(followReplacement(mutant, 0, 300).wrong).toMatch(/^diverges/);
});
