// Checks CASPaxos against its replacement spec while a node loses its disk. Without other faults,
// the runs take every action except `retry`.
import { expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos.ts";
import { isLarge, seedCount } from "../../large.ts";
import { followReplacement } from "./cas-paxos-replacement.ts";

test("random runs with a disk loss conform to the spec", () => {
  expect(followReplacement(casPaxos, 0, isLarge ? seedCount(60) : 4)).toEqual({ never: ["retry"] });
});
