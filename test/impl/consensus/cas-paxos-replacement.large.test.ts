// Compares random runs of CASPaxos, in which a node loses its disk, with the spec.
// `followReplacement` returns the first divergence as `wrong`, or else the spec actions that were
// `never` taken.
import { expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos.ts";
import { mutate } from "../../../impl/kit/protocol.ts";
import { seedCount } from "../../large.ts";
import { followReplacement } from "./cas-paxos-replacement.ts";

const DISK_LOSS_ONLY = 0;
const WITH_CRASH_AND_RETRY = 1;
const RUNS_PER_MUTANT = 300;

test("random runs with a disk loss, a crash and a retry conform to the spec", () => {
  expect(followReplacement(casPaxos, WITH_CRASH_AND_RETRY, seedCount(40))).toEqual({ never: [] });
});

// A replacement learns the others' registers from Recalled, and which rounds to ignore from Fenced.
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
  expect(followReplacement(mutant, DISK_LOSS_ONLY, RUNS_PER_MUTANT).wrong).toMatch(/^diverges/);
});
