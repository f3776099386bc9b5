// Instances of RAID with two data disks in three layouts, with and without a journal, and mutants that lose data.
import { instancesOf, mutant } from "../../language/index.ts";
import { raid } from "./raid.ts";
import { placeOf } from "./raid-layout.ts";

export { raid };

const instance = instancesOf(import.meta.url);

export const mirrored = instance(
  raid,
  { layout: "mirrored", data: 2, stripes: 1, crashes: "with-journal" },
  { name: "mirrored", expect: { states: 332, generated: 1_113, depth: 14 } },
);
export const fixed = instance(
  raid,
  { layout: "fixed-parity", data: 2, stripes: 2, crashes: "with-journal" },
  { name: "fixed-parity", expect: { states: 4_768, generated: 13_873, depth: 22 } },
);
export const rotating = instance(
  raid,
  { layout: "rotating-parity", data: 2, stripes: 2, crashes: "with-journal" },
  { name: "rotating-parity", expect: { states: 4_768, generated: 13_873, depth: 22 } },
);

/** With mirroring, an interrupted write affects only its own block. */
export const mirroredHole = instance(
  raid,
  { layout: "mirrored", data: 2, stripes: 1, crashes: "without-journal" },
  { name: "mirrored-without-journal", expect: { states: 2_868, generated: 9_897, depth: 20 } },
);
/** With parity, an interrupted write affects the whole stripe. This is the write hole. */
export const writeHole = instance(
  raid,
  { layout: "fixed-parity", data: 2, stripes: 1, crashes: "without-journal" },
  { name: "write-hole", expect: { verdict: "violated", breaks: "readable", states: 93, generated: 185, depth: 5 } },
);

export const larger = instance(
  raid,
  { layout: "rotating-parity", data: 3, stripes: 2, crashes: "with-journal" },
  { name: "larger", expect: { states: 38_848, generated: 113_025, depth: 30 } },
);

export const twoDisks = mutant(rotating, "a second disk fails before the first is rebuilt", {
  actions: { fail: { guard: { oneAtATime: () => true } } },
  breaks: "readable",
  after: 6,
});

export const rebuildsDuringWrite = mutant(rotating, "a disk is rebuilt while its stripe is being written", {
  actions: { rebuild: { guard: { idle: () => true } } },
  breaks: "readable",
  after: 6,
});

export const parityForgotten = mutant(fixed, "a write is over before its parity is written", {
  actions: { end: { guard: { written: (s) => s.write.left.size < 2 } } },
  breaks: "readable",
  after: 3,
});

export const neverFails = mutant(mirrored, "no disk fails", { actions: { fail: { when: false } }, breaks: "reconstructed" });

export const journalsDataOnly = mutant(fixed, "the journal holds the new block but not its parity", {
  actions: {
    crash: {
      effect: (s, args) => {
        fixed.spec.actions.crash.effect(s, args);
        // The parity is computed again, from the stripe's other block. If that is lost, it comes from the half-written stripe.
        const { stripe, disk, check } = placeOf("fixed-parity", 2, s.write.block!);
        const { bit, lost } = s.disk[1 - disk];
        const other = lost.has(stripe) ? s.disk[disk].bit[stripe] !== s.disk[check].bit[stripe] : bit[stripe];
        s.write.check = s.write.bit !== other;
      },
    },
  },
  breaks: "readable",
  after: 7,
});
