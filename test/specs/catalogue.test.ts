// Rules for the catalogue, the set of built-in specs. They guard against properties that hold
// trivially: a witness is a state that a search must reach, and a mutant is a deliberate bug that a
// property must detect. Only declarations are read here. Each protocol's own test runs the checker.
import { readdirSync } from "node:fs";
import { basename, parse, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { catalogue } from "../../specs/index.ts";
import { isMerged, protocolOf, wholeProtocolOf } from "./protocol-of.ts";

const filesIn = (folder: string, ending: string) =>
  readdirSync(resolve(import.meta.dirname, folder), { recursive: true, encoding: "utf8" }).filter(
    (file) => file.endsWith(ending),
  );

/** Returns `family/protocol`, also for a protocol that has its own subfolder. */
const toCatalogueKey = (file: string) => `${file.split(sep)[0]}/${basename(file).split(".")[0]}`;
const listed = catalogue.map(({ protocol, family }) => `${family}/${protocol}`).sort();

test("every file of instances is in the catalogue, in the folder of its family", () => {
  expect(filesIn("../../specs", ".instances.ts").map(toCatalogueKey).sort()).toEqual(listed);
});

test("every protocol has a test of its own, in the folder of its family", () => {
  expect(filesIn(".", ".test.ts").map(toCatalogueKey)).toEqual(expect.arrayContaining(listed));
});

describe.each(catalogue)("$protocol", async ({ protocol, load }) => {
  const { functions, instances, mutants } = wholeProtocolOf(await load());

  test("one exported function builds the spec of every instance", () => {
    expect(functions).toHaveLength(1);
    for (const { constants, spec } of instances) {
      expect(functions[0](constants)).toMatchObject({
        name: protocol,
        properties: spec.properties,
      });
    }
  });

  test("instances and mutants have unique names and record their module", () => {
    expect(new Set(instances.map(({ target }) => target)).size).toBe(instances.length);
    expect(new Set(mutants.map(({ mutant }) => mutant)).size).toBe(mutants.length);
    for (const { target, address } of [...instances, ...mutants]) {
      expect(target.startsWith(`${protocol}/`)).toBe(true);
      expect(parse(fileURLToPath(address?.module ?? "")).name).toBe(`${protocol}.instances`);
    }
  });

  test("all three counts of each exact instance are recorded", () => {
    const counts = {
      states: expect.any(Number),
      generated: expect.any(Number),
      depth: expect.any(Number),
    };
    for (const { target, options } of instances.filter((one) => !isMerged(one)))
      expect([target, options.expect]).toMatchObject([target, counts]);
  });

  test("every spec has a witness, and every property has a mutant that breaks it", () => {
    for (const { spec } of instances) expect(Object.keys(spec.witnesses ?? {})).not.toEqual([]);
    const properties = new Set(instances.flatMap(({ spec }) => spec.properties));
    const broken = new Set(mutants.map(({ breaks }) => breaks));
    broken.delete("deadlock");
    expect([...broken].sort()).toEqual([...properties].sort());
  });

  test("each mutant declares its trace length, unless it breaks a witness", () => {
    // With merged messages, a counterexample need not be a shortest one.
    for (const { mutant, after, breaks, spec } of mutants.filter((one) => !isMerged(one))) {
      expect([mutant, after !== undefined]).toEqual([
        mutant,
        !Object.hasOwn(spec.witnesses ?? {}, breaks),
      ]);
    }
  });
});

/** An instance within both limits takes about a second, so nothing is gained by skipping it. */
const MAX_SMALL_STATES = 50_000;
const MAX_SMALL_TRANSITIONS = 500_000;

test.each(catalogue)("$protocol checks all its small instances by default", async ({ load }) => {
  const skipped = protocolOf(await load()).instances.filter(
    ({ options }) =>
      options.default === false &&
      options.expect!.states! <= MAX_SMALL_STATES &&
      options.expect!.generated! <= MAX_SMALL_TRANSITIONS,
  );
  expect(skipped.map(({ target }) => target)).toEqual([]);
});

/** The mutants that no small instance kills, by protocol. */
const NEED_A_LARGE_INSTANCE: Readonly<Record<string, readonly string[]>> = {};

// The sweep of the catalogue shows that a mutant is killed by the instance that it is made from.
test.each(catalogue)(
  "$protocol makes its mutants from default instances",
  async ({ protocol, load }) => {
    const { mutants } = wholeProtocolOf(await load());
    const missed = mutants.filter(({ base }) => base.options.default === false);
    expect(missed.map(({ mutant }) => mutant)).toEqual(NEED_A_LARGE_INSTANCE[protocol] ?? []);
  },
);

/** Properties that need no mutant or verified instance, each with the reason. */
const exceptions: Readonly<Record<string, string>> = {};

describe("every property of the catalogue", async () => {
  const protocols = await Promise.all(
    catalogue.map(async ({ protocol, load }) => ({ protocol, ...wholeProtocolOf(await load()) })),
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

  test("is verified by an instance that reaches a witness", () => {
    const isVerified = ({ instances }: (typeof protocols)[number], property: string) =>
      instances.some(
        ({ spec, options: { expect, outOfReach = [] } }) =>
          spec.properties.includes(property) &&
          Object.keys(spec.witnesses ?? {}).some((witness) => !outOfReach.includes(witness)) &&
          !outOfReach.includes(property) &&
          (expect?.verdict ?? "verified") === "verified",
      );
    expect(propertiesWithout(isVerified)).toEqual([]);
  });

  test("is violated by a mutant", () => {
    const isBroken = ({ mutants }: (typeof protocols)[number], property: string) =>
      mutants.some(({ breaks }) => breaks === property);
    expect(propertiesWithout(isBroken)).toEqual([]);
  });
});
