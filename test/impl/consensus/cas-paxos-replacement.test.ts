// Checks CASPaxos against its replacement spec while a node loses its disk. Without other faults,
// the runs take every action except `retry`.
//
// `followReplacement` returns the first divergence, or else the spec actions that were `never`
// taken.
import { expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos.ts";
import { isLarge, seedCount } from "../../large.ts";
import { followReplacement } from "./cas-paxos-replacement.ts";

const EXTRA_FAULTS = 0;
const RUNS = isLarge ? seedCount(60) : 4;

test("random runs with a disk loss conform to the spec", () => {
  expect(followReplacement(casPaxos, EXTRA_FAULTS, RUNS)).toEqual({ never: ["retry"] });
});
