import { readdirSync } from "node:fs";
import { basename, resolve, sep } from "node:path";
import { describe, expect, test } from "vitest";
import { catalogue } from "../../specs/index.ts";
import { protocolOf } from "./protocol-of.ts";

const filesIn = (folder: string, ending: string) =>
  readdirSync(resolve(import.meta.dirname, folder), { recursive: true, encoding: "utf8" }).filter(
    (file) => file.endsWith(ending),
  );

/** A protocol with parts worth reading alone has a folder of its own. */
const placeOf = (file: string) => `${file.split(sep)[0]}/${basename(file).split(".")[0]}`;
const listed = catalogue.map(({ protocol, family }) => `${family}/${protocol}`).sort();

test("every file of instances is in the catalogue, in the folder of its family", () => {
  expect(filesIn("../../specs", ".instances.ts").map(placeOf).sort()).toEqual(listed);
});

test("every protocol has a test of its own, in the folder of its family", () => {
  expect(filesIn(".", ".test.ts").map(placeOf)).toEqual(expect.arrayContaining(listed));
});

test.each(catalogue)(
  "$protocol has a larger instance, which a check of everything leaves out",
  async ({ load }) => {
    expect(
      protocolOf(await load()).instances.some(({ options }) => options.default === false),
    ).toBe(true);
  },
);

/** Properties that need no mutant or no instance that keeps them, each with the reason. */
const exceptions: Readonly<Record<string, string>> = {};

describe("every property of the catalogue can hold, and can fail", async () => {
  const protocols = await Promise.all(
    catalogue.map(async ({ protocol, load }) => ({ protocol, ...protocolOf(await load()) })),
  );

  const propertiesWithout = (
    isShown: (protocol: (typeof protocols)[number], property: string) => boolean,
  ) =>
    protocols
      .flatMap((each) => {
        const properties = new Set(each.instances.flatMap(({ spec }) => spec.properties));
        return [...properties]
          .filter((property) => !isShown(each, property))
          .map((property) => `${each.protocol}: ${property}`);
      })
      .filter((name) => !(name in exceptions));

  test("an instance keeps it, and reaches what is to be witnessed", () => {
    const isKept = ({ instances }: (typeof protocols)[number], property: string) =>
      instances.some(
        ({ spec, options: { expect, outOfReach = [] } }) =>
          spec.properties.includes(property) &&
          Object.keys(spec.witnesses ?? {}).some((witness) => !outOfReach.includes(witness)) &&
          !outOfReach.includes(property) &&
          (expect?.verdict ?? "verified") === "verified",
      );
    expect(propertiesWithout(isKept)).toEqual([]);
  });

  test("a mutant breaks it", () => {
    const isBroken = ({ mutants }: (typeof protocols)[number], property: string) =>
      mutants.some(({ breaks }) => breaks === property);
    expect(propertiesWithout(isBroken)).toEqual([]);
  });
});
