// Tests where RAID layouts put blocks. `data` is the capacity in disks. `placeOf` gives the `disk`
// of a block, and the disk with its mirror or parity (`check`).
import { expect, test } from "vitest";
import {
  disksNeeded,
  type Layout,
  othersOf,
  placeOf,
} from "../../../../specs/storage/raid/raid-layout.ts";

/** The number of writes to each disk when every block is written once. */
const writes = (layout: Layout, data: number, blocks: number) => {
  const counts = Array.from({ length: disksNeeded(layout, data) }, () => 0);
  for (let block = 0; block < blocks; block++) {
    const { disk, check } = placeOf(layout, data, block);
    counts[disk] += 1;
    counts[check] += 1;
  }
  return counts;
};

test.each([1, 2, 4, 8])(
  "for %i disks' worth of data, 2N disks are needed when mirrored, N + 1 with parity",
  (data) => {
    expect(disksNeeded("mirrored", data)).toBe(2 * data);
    expect(disksNeeded("fixed-parity", data)).toBe(data + 1);
    expect(disksNeeded("rotating-parity", data)).toBe(data + 1);
  },
);

test("a fixed parity disk takes half of all writes, while other layouts spread them evenly", () => {
  expect(writes("mirrored", 4, 20)).toEqual([5, 5, 5, 5, 5, 5, 5, 5]);
  expect(writes("fixed-parity", 4, 20)).toEqual([5, 5, 5, 5, 20]);
  expect(writes("rotating-parity", 4, 20)).toEqual([8, 8, 8, 8, 8]);
});

test.each(["mirrored", "fixed-parity", "rotating-parity"] as const)(
  "%s: blocks have distinct locations, and their redundancy is on another disk",
  (layout) => {
    const places = Array.from({ length: 24 }, (_, block) => placeOf(layout, 3, block));
    expect(new Set(places.map(({ stripe, disk }) => `${stripe}/${disk}`)).size).toBe(24);
    for (const { disk, check } of places) {
      expect(check).not.toBe(disk);
      expect(othersOf(layout, 3, disk)).toContain(check);
    }
  },
);
