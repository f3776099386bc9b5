// Tests how a target on the command line (`protocol`, `protocol/instance`, `file` or `file#export`)
// is resolved to instances. The catalogue and the files are stubs.
import { describe, expect, test } from "vitest";
import { findMutants, findTargets } from "../../../checker/cli/targets/find-targets.ts";
import { classifyExports } from "../../../checker/cli/targets/module-exports.ts";
import type { TargetSources } from "../../../checker/cli/targets/target-sources.ts";
import { boolean, instance, mutant, spec } from "../../../specs/language/index.ts";

const lamp = (constants: { lamps: number; bright?: boolean }) => {
  if (!(constants.lamps > 0)) throw new Error("lamps must be some");
  return spec({
    name: "lamp",
    state: { on: boolean },
    init: { on: false },
    actions: {
      toggle: {
        effect: (s) => {
          s.on = !s.on;
        },
      },
    },
    invariants: { dark: constants.bright === true ? () => false : (s) => !s.on },
  });
};
const one = instance(
  lamp,
  { lamps: 1 },
  { within: { small: () => true }, expect: { verdict: "violated" } },
);
const two = instance(lamp, { lamps: 2 });
const large = instance(lamp, { lamps: 9 }, { name: "large", default: false });
const stuck = mutant(one, "does not light", {
  actions: { toggle: { when: false } },
  breaks: "dark",
});
const flickers = mutant(two, "flickers", { actions: {}, breaks: "dark" });
const helper = () => 3;

const modules: Record<string, Record<string, unknown>> = {
  lamp: { lamp, helper, one, two, again: two, large, stuck, flickers },
  lantern: { large },
};
const sources: TargetSources = {
  cwd: "/house",
  catalogue: async () =>
    Object.entries(modules).map(([protocol, module]) => ({
      protocol,
      family: "light",
      load: async () => module,
    })),
  load: async (path) =>
    classifyExports(
      path.endsWith("bare.ts") ? { lamp, helper } : path.endsWith("empty.ts") ? {} : modules.lamp,
      path,
    ),
};

const findNames = async (...targets: string[]) =>
  (await findTargets({ targets }, sources)).map(({ target }) => target);
const getErrorMessage = async (run: Promise<unknown>) =>
  run.then(
    () => "found",
    ({ message }: Error) => message,
  );
const getTargetError = (...targets: string[]) => getErrorMessage(findTargets({ targets }, sources));

describe("findTargets resolves", () => {
  test("a protocol to its default instances, without duplicates", async () =>
    expect(await findNames("lamp", "lamp/2")).toEqual(["lamp/1", "lamp/2"]));
  test("an instance by its name or by its export name", async () =>
    expect(await findNames("lamp/large", "lamp/one")).toEqual(["lamp/large", "lamp/1"]));
  test("a file to all its instances, without mutants", async () =>
    expect(await findNames("x/lamp.ts")).toEqual(["lamp/1", "lamp/2", "lamp/large"]));
  test("an export of a file, even a mutant", async () => {
    expect(await findNames("x/lamp.ts#two")).toEqual(["lamp/2"]);
    expect(await findTargets({ targets: ["x/lamp.ts#stuck"] }, sources)).toMatchObject([
      { mutant: "does not light" },
    ]);
  });
  test("a spec by its own name, if the protocol's name differs", async () => {
    const renamed: TargetSources = {
      ...sources,
      catalogue: async () => [{ protocol: "light", family: "x", load: async () => modules.lamp }],
    };
    expect(await findTargets({ targets: ["lamp/2"] }, renamed)).toMatchObject([
      { target: "lamp/2" },
    ]);
  });
  test("no target to all default instances of the catalogue", async () => {
    await expect(
      findTargets(
        { targets: [] },
        { ...sources, catalogue: async () => (await sources.catalogue()).slice(0, 1) },
      ),
    ).resolves.toHaveLength(2);
  });
});

test("two instances with the same name are an error, but can be selected by export name", async () => {
  const duplicates: TargetSources = {
    ...sources,
    load: async (path) => classifyExports({ two, other: instance(lamp, { lamps: 2 }) }, path),
  };
  expect(await getErrorMessage(findTargets({ targets: ["twins.ts"] }, duplicates))).toBe(
    'twins.ts exports 2 instances with the same name lamp/2: two, other. Give each a unique name: instance(spec, constants, { name: "..." })',
  );
  expect(await findTargets({ targets: ["twins.ts#other"] }, duplicates)).toHaveLength(1);
});

describe("findTargets suggests alternatives for", () => {
  test("an unknown protocol", async () => {
    expect(await getTargetError("lump")).toBe(
      'unknown protocol "lump"; did you mean lamp? `quorate list catalogue` lists all protocols. To use a file, give its path: ./path/to/spec.ts',
    );
    expect(await getTargetError("lump/3")).toContain('(of "lump/3")');
  });
  test.for([
    ["find-targets.test.ts:two", "find-targets.test.ts#two"],
    ["./find-targets.test.ts:two", "./find-targets.test.ts#two"],
    ["../cli/find-targets.test.ts:12", "../cli/find-targets.test.ts"],
  ])("a colon after a file, as in %s", async ([target, meant]) => {
    const found = findTargets({ targets: [target] }, { ...sources, cwd: import.meta.dirname });
    expect(await getErrorMessage(found)).toContain(`did you mean ${meant}? To select an export`);
  });
  test("an unknown instance", async () => {
    expect(await getTargetError("lamp/mountains")).toBe(
      'lamp has no "mountains"; the instances are 1, 2, large.',
    );
    expect(await getTargetError("lamp/larg")).toBe(
      'lamp has no "larg"; did you mean large? The instances are 1, 2, large.',
    );
  });
  test("a protocol without a default instance", async () => {
    expect(await getTargetError("lantern")).toBe(
      "lantern has no default instance; name one of lamp/large",
    );
  });
  test("an unknown export, or a spec function without constants", async () => {
    expect(await getTargetError("x/lamp.ts#thre")).toContain('x/lamp.ts has no "thre"; ');
    expect(await getTargetError("x/lamp.ts#lamp")).toBe(
      "x/lamp.ts#lamp is a spec function and needs constants: --constants NAME=VALUE",
    );
  });
  test("a misspelled export of a mutant", async () => {
    expect(await getTargetError("x/lamp.ts#flicker")).toBe(
      'x/lamp.ts has no "flicker"; did you mean flickers? The exports are one, two, large, stuck, flickers, lamp, helper.',
    );
  });
  test("a file without instances", async () => {
    expect(await getTargetError("bare.ts")).toContain(
      "pass constants to a spec function: bare.ts#lamp --constants NAME=VALUE",
    );
    expect(await getTargetError("empty.ts")).toContain("create one with instance(spec, constants)");
  });
  test("an unknown mutant", async () => {
    expect(
      await getErrorMessage(findTargets({ targets: ["lamp"], mutant: "flicker" }, sources)),
    ).toBe(
      'unknown mutant "flicker"; did you mean "flickers"? The mutants are "does not light", "flickers".',
    );
  });
});

describe("mutants", () => {
  test("are found by protocol, by instance and by name", async () => {
    expect((await findMutants(["lamp"], sources)).map(({ mutant }) => mutant)).toEqual([
      "does not light",
      "flickers",
    ]);
    expect((await findMutants(["lamp/2"], sources)).map(({ mutant }) => mutant)).toEqual([
      "flickers",
    ]);
    expect((await findMutants(["x/lamp.ts#two"], sources)).map(({ mutant }) => mutant)).toEqual([
      "flickers",
    ]);
    expect((await findMutants(["x/lamp.ts#stuck"], sources)).map(({ mutant }) => mutant)).toEqual([
      "does not light",
    ]);
    expect(await findMutants(["lamp/large"], sources)).toEqual([]);
    expect(await getErrorMessage(findMutants(["lamp/3"], sources))).toContain('lamp has no "3"');
    expect(await findTargets({ targets: ["lamp"], mutant: "flickers" }, sources)).toEqual([
      flickers,
    ]);
  });
  test("are found by export name", async () => {
    const findMutant = (target: string, name: string) =>
      findTargets({ targets: [target], mutant: name }, sources);
    expect(await findMutant("lamp", "stuck")).toEqual([stuck]);
    expect(await findMutant("x/lamp.ts#one", "stuck")).toMatchObject([
      { mutant: "does not light" },
    ]);
  });
  test.each(["does not light", "stuck"])(
    "%s is found on another instance of the spec, with a note",
    async (name) => {
      const notes: string[] = [];
      const notify = (note: string) => notes.push(note);
      expect(
        await findTargets({ targets: ["lamp/large"], mutant: name }, { ...sources, notify }),
      ).toEqual([stuck]);
      expect(notes).toEqual([
        `note: the mutant "${name}" is made from lamp/1, so that instance is used instead.`,
      ]);
    },
  );
  test("of several other instances are an error that gives a command for each", async () => {
    const twin = mutant(one, "flickers", { actions: {}, breaks: "dark" });
    const load = async (path: string) => classifyExports({ ...modules.lamp, twin }, path);
    const query = { targets: ["lamp.ts#large"], mutant: "flickers" };
    expect((await getErrorMessage(findTargets(query, { ...sources, load }))).split("\n")).toEqual([
      'the mutant "flickers" is made from other instances: lamp/1, lamp/2. Choose one:',
      "  quorate check lamp.ts#twin --mutant flickers",
      "  quorate check lamp.ts#flickers --mutant flickers",
    ]);
  });
  test("of the spec are suggested for an instance that has none", async () => {
    expect(
      await getErrorMessage(findTargets({ targets: ["lamp/large"], mutant: "flicker" }, sources)),
    ).toContain('did you mean "flickers"?');
  });
});

describe("--constants", () => {
  const withConstants = (constants: unknown, ...targets: string[]) =>
    findTargets({ targets, constants }, sources);

  test("create an instance of the protocol's spec, without expected results", async () => {
    expect(await withConstants({ lamps: 5 }, "lamp")).toMatchObject([
      { target: "lamp/5", constants: { lamps: 5 }, options: {} },
    ]);
  });
  test("keep the bounds of the target instance", async () => {
    const [created] = await withConstants({ lamps: 5 }, "lamp/1");
    expect(created.options.within).toBe(one.options.within);
    expect(created.options.expect).toBeUndefined();
  });
  test("create an instance of a file's spec that records its module", async () => {
    expect(await withConstants({ lamps: 5 }, "bare.ts#lamp")).toMatchObject([
      { target: "lamp/5", address: { module: "file:///house/bare.ts" } },
    ]);
  });
  test("may add a new constant only if the target is the spec function", async () => {
    expect(await withConstants({ lamps: 2, bright: true }, "x/lamp.ts#lamp")).toMatchObject([
      { target: "lamp/2-bright" },
    ]);
    expect(
      await getErrorMessage(withConstants({ lamps: 2, bright: true }, "x/lamp.ts#two")),
    ).toContain('unknown constant "bright"; the only constant is lamps.');
  });
  test("resize an instance whose spec function is not exported", async () => {
    const lit = (constants: { lamps: number }) => ({ ...lamp(constants), init: { on: true } });
    const hidden = instance(lit, { lamps: 2 });
    const resize = (module: Record<string, unknown>, target: string) =>
      findTargets(
        { targets: [target], constants: { lamps: 5 } },
        { ...sources, load: async (path) => classifyExports(module, path) },
      );
    const resized = [{ target: "lamp/5", spec: { init: { on: true } } }];
    expect(await resize({ hidden }, "x/lit.ts")).toMatchObject(resized);
    expect(await resize({ hidden, lamp }, "x/lit.ts#hidden")).toMatchObject(resized);
    expect(await getErrorMessage(resize({ hidden, two }, "x/lit.ts"))).toContain(
      "has several specs",
    );
    // This function would ignore the constants.
    const fixed = instance(() => lit({ lamps: 2 }), {});
    expect(await getErrorMessage(resize({ fixed }, "x/lit.ts#fixed"))).toContain(
      "exports no spec function",
    );
  });
  test("are rejected without a spec function, or if they are invalid or misspelled", async () => {
    expect(await getErrorMessage(withConstants({ lamps: 5 }))).toContain(
      "--constants needs a target",
    );
    expect(await getErrorMessage(withConstants({ lamps: 5 }, "lantern"))).toContain(
      "lantern exports no spec function",
    );
    expect(await getErrorMessage(withConstants({ lamps: 0 }, "lamp"))).toBe(
      'lamp#lamp failed with the constants {"lamps":0}: lamps must be some. For comparison, lamp/1 has the constants {"lamps":1}',
    );
    expect(await getErrorMessage(withConstants({ lamps: 2, lumps: 1 }, "lamp"))).toContain(
      'unknown constant "lumps"; did you mean lamps?',
    );
    expect(
      await getErrorMessage(withConstants({ lamps: 2, birght: true }, "x/lamp.ts#lamp")),
    ).toContain('lamp.ts#lamp does not use the constant "birght"; did you mean bright?');
    expect(await withConstants({ lamps: 2, colour: "red" }, "x/lamp.ts#lamp")).toMatchObject([
      { target: "lamp/2-red" },
    ]);
  });
});

test("an instance that does not record its module gets the file that exports it", async () => {
  expect(await findTargets({ targets: ["x/lamp.ts#one"] }, sources)).toMatchObject([
    { address: { module: "file:///house/x/lamp.ts" } },
  ]);
});

test.each([
  ["x.ts#bright", { lamps: 3, bright: true }],
  ["x.ts#lamp", { lamps: 3 }],
  ["x.ts", { lamps: 3, bright: true }],
])("--constants lamps=3 on %s gives %j", async (target, constants) => {
  const [bright, one] = [2, 1].map((lamps) => instance(lamp, { lamps, bright: true }));
  const load = async () => classifyExports({ lamp, bright, one });
  const query = { targets: [target], constants: { lamps: 3 } };
  const [found] = await findTargets(query, { ...sources, load });
  expect(found.constants).toEqual(constants);
});

test.each([
  ["x.ts#bright", { lamps: 3 }, []],
  ["x.ts", { lamps: 3 }, ["leaves out bright, which instances of x.ts have. "]],
  ["x.ts#bright", { lamps: 3, bright: false }, []],
  ["x.ts#two", { lamps: 3 }, []],
])("--constants on %s with %j names what it drops", async (target, constants, expected) => {
  const notes: string[] = [];
  const load = async () =>
    classifyExports({ lamp, two, bright: instance(lamp, { lamps: 2, bright: true }) });
  await findTargets(
    { targets: [target], constants },
    { ...sources, load, notify: (note) => notes.push(note) },
  );
  expect(notes).toEqual(expected.map((text) => expect.stringContaining(text)));
});

test.each([
  [
    { bright: "no" },
    ['bright is the string "no", but in the instances of lamp it is true or false'],
  ],
  [{ rooms: "hall" }, ["End a list of one item with +"]],
  [{ color: "red" }, []],
])("--constants with %j gets a note only for an unexpected string", async (changes, expected) => {
  const notes: string[] = [];
  const usual = { lamps: 2, bright: true, rooms: ["hall"], color: "white" };
  const load = async () => classifyExports({ lamp, usual: instance(lamp, usual) });
  await findTargets(
    { targets: ["x.ts"], constants: { ...usual, ...changes } },
    { ...sources, load, notify: (note) => notes.push(note) },
  );
  expect(notes).toEqual(expected.map((text) => expect.stringContaining(text)));
});

test("a constant that a space has turned into a target gets advice", async () => {
  const query = { targets: ["lamp", "bright=true"], constants: { lamps: 2 } };
  await expect(findTargets(query, sources)).rejects.toThrow("Pass constants without spaces");
});

test("--constants allows deadlock only if every instance of the spec does", async () => {
  const worn = instance(lamp, { lamps: 3 }, { deadlockAllowed: "the bulbs have run out" });
  const findReason = async (exported: Record<string, unknown>) => {
    const catalogue = async () => [
      { protocol: "lamp", family: "house", load: async () => exported },
    ];
    const query = { targets: ["lamp"], constants: { lamps: 4 } };
    return (await findTargets(query, { ...sources, catalogue }))[0].options.deadlockAllowed;
  };
  expect(await findReason({ lamp, worn })).toBe("the bulbs have run out");
  expect(await findReason({ lamp, worn, two })).toBeUndefined();
});

describe("file#name prefers an export to another instance of that name", () => {
  const targets = ["lamp.ts#large"];
  const dim = mutant(large, "is dim", { actions: {}, breaks: "dark" });
  const withExports = (exports: object): TargetSources => ({
    ...sources,
    load: async (path) => classifyExports({ base: large, dim, ...exports }, path),
  });
  const wide = instance(lamp, { lamps: 3 }, { name: "wide", within: { narrow: () => true } });

  test.for([
    ["an instance", { large: wide }],
    ["an instance's second name", { first: wide, large: wide }],
    ["an array", { large: [wide] }],
  ] as const)("if the export is %s", async ([, exports]) => {
    expect(await findTargets({ targets }, withExports(exports))).toMatchObject([{ name: "wide" }]);
    expect(await findMutants(targets, withExports(exports))).toEqual([]);
  });
  test("with --constants", async () => {
    const query = { targets, constants: { lamps: 4 } };
    const [{ options }] = await findTargets(query, withExports({ large: wide }));
    expect(options.within).toHaveProperty("narrow");
  });
  test("but uses the instance's name if there is no such export", async () =>
    expect(await findTargets({ targets }, withExports({}))).toMatchObject([{ name: "large" }]));
});
