import { expect, test, vi } from "vitest";
import {
  IDENTITY_PERMUTATION,
  MAX_MEMOIZED,
  memoizeByPermutation,
} from "../../../../checker/model/symmetry/permutation.ts";

test("what is made of an object is remembered for a while, and not for as long as the object lives", () => {
  const make = vi.fn(({ n }) => `text ${n}`);
  const textOf = memoizeByPermutation(make);
  const kept = { n: -1 };
  expect([textOf(kept, IDENTITY_PERMUTATION), textOf(kept, IDENTITY_PERMUTATION)]).toEqual([
    "text -1",
    "text -1",
  ]);
  expect(make).toHaveBeenCalledTimes(1);

  for (let n = 0; n < MAX_MEMOIZED; n++) textOf({ n }, IDENTITY_PERMUTATION);
  make.mockClear();
  expect(textOf(kept, IDENTITY_PERMUTATION)).toBe("text -1");
  expect(make).toHaveBeenCalledTimes(1);
});
