import { expect, test, vi } from "vitest";
import { knownByObject, MOST_KNOWN } from "../../../../checker/model/symmetry/known-by-object.ts";
import { NOBODY } from "../../../../checker/model/symmetry/permutation.ts";

test("what is made of an object is remembered for a while, and not for as long as the object lives", () => {
  const make = vi.fn(({ n }) => `text ${n}`);
  const textOf = knownByObject(make);
  const kept = { n: -1 };
  expect([textOf(kept, NOBODY), textOf(kept, NOBODY)]).toEqual(["text -1", "text -1"]);
  expect(make).toHaveBeenCalledTimes(1);

  for (let n = 0; n < MOST_KNOWN; n++) textOf({ n }, NOBODY);
  make.mockClear();
  expect(textOf(kept, NOBODY)).toBe("text -1");
  expect(make).toHaveBeenCalledTimes(1);
});
