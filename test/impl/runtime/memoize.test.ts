import { match } from "ts-pattern";
import { expect, test } from "vitest";
import { memoizeByField } from "../../../impl/runtime/memoize.ts";

type Shape =
  | { readonly type: "circle"; readonly radius: number }
  | { readonly type: "square"; readonly side: number };

test("memoizeByField calls the function once for each value of the field", () => {
  const chosen: string[] = [];
  const corners = memoizeByField("type", (shape: Shape) => {
    chosen.push(shape.type);
    return match(shape)
      .with({ type: "circle" }, () => 0)
      .with({ type: "square" }, () => 4)
      .exhaustive();
  });
  const shapes: Shape[] = [
    { type: "circle", radius: 1 },
    { type: "square", side: 1 },
    { type: "circle", radius: 2 },
    { type: "square", side: 2 },
  ];
  expect(shapes.map(corners)).toEqual([0, 4, 0, 4]);
  expect(chosen).toEqual(["circle", "square"]);
});

test("memoizeByField throws again for a value that threw before", () => {
  const corners = memoizeByField("type", (shape: Shape) =>
    match(shape)
      .with({ type: "circle" }, { type: "square" }, () => 0)
      .exhaustive(),
  );
  const line = { type: "line" } as unknown as Shape;
  for (let time = 0; time < 2; time++) expect(() => corners(line)).toThrow("no pattern matches");
});
