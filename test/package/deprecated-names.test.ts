// Programs that use a deprecated name keep working. deprecated-names.types.ts covers the types.
import { describe, expect, test } from "vitest";
import { explore, exploreSystem, watch, watchConformance } from "../../checker/index.ts";
import { alone, modelOfMachine } from "../../checker/testing/protocol/conformance.ts";
import { buildTableTests } from "../../checker/testing/protocol/table-tests.ts";
import { casPaxos } from "../../impl/consensus/cas-paxos/cas-paxos.ts";
import {
  mutate,
  protocol,
  rejoining,
  rejoiningSchema,
  rejoiningWords,
} from "../../impl/entries/kit.ts";
import { coreMetadata, prepareHandlers } from "../../impl/kit/create-core.ts";

test.each([
  ["explore", explore, exploreSystem],
  ["watch", watch, watchConformance],
  ["rejoiningWords", rejoiningWords, rejoiningSchema],
  ["alone", alone, modelOfMachine],
])("%s is the same function as its replacement", (_, deprecated, current) => {
  expect(deprecated).toBeTypeOf("function");
  expect(deprecated).toBe(current);
});

type AnyProtocol = ReturnType<typeof declare>;
const declare = (handlers: object) =>
  protocol({ name: "example", version: 1, schema: casPaxos.schema }, handlers as never);
const [first, second] = [() => "first", () => "second"];

describe.each([
  {
    current: "status",
    deprecated: "standing",
    callAsNode: (declared: AnyProtocol) => coreMetadata(declared).standing?.({} as never),
  },
  {
    current: "needsCheckpoint",
    deprecated: "isLong",
    callAsNode: (declared: AnyProtocol) => prepareHandlers(declared).isLong?.({}, 0),
  },
])("the handler $current, formerly $deprecated,", ({ current, deprecated, callAsNode }) => {
  test.each([current, deprecated])("can be declared as %s and read under both names", (name) => {
    const declared = declare({ [name]: first });
    expect(declared).toMatchObject({ [current]: first, [deprecated]: first });
    expect(callAsNode(declared)).toBe("first");
  });

  test.each([current, deprecated])("can be replaced as %s, by mutate or by a spread", (name) => {
    const base = declare({ [current]: first });
    const mutant = mutate(base, { [name]: second });
    expect(mutant).toMatchObject({ [current]: second, [deprecated]: second });
    expect(callAsNode({ ...base, [name]: second })).toBe("second");
    expect(callAsNode(declare({ ...base, [name]: second }))).toBe("second");
    expect(callAsNode({ ...mutant, [name]: first })).toBe("first");
  });

  test("cannot be given under both names", () => {
    const both = { [current]: first, [deprecated]: second };
    const message = `example has both ${current} and its deprecated name ${deprecated}.`;
    expect(() => declare(both)).toThrow(message);
    expect(() => mutate(declare({}), both)).toThrow(message);
  });
});

// `rejoining` is a set of ready-made handlers, which uses the new name `status`.
test("standing overrides the status handler that rejoining provides", () => {
  expect(declare({ ...rejoining({} as never).handlers, standing: first }).status).toBe(first);
});

// A conformance table describes the tests of a protocol. `wrong` is the old name of
// `findViolation`, and `isBeside` that of `isClusterCommand`.
describe("a conformance table", () => {
  /** This model matches no result, so a run passes only if its commands are not checked. */
  const model = {
    initial: null,
    open: [],
    partOf: () => "",
    apply: () => ({ state: null, result: { type: "impossible" } }),
  };
  const explored = { onePut: { nodes: 1, requests: [[0, { type: "put", key: "k", value: "x" }]] } };
  const buildTest = (changes: object) =>
    buildTableTests({ protocol: casPaxos, model, explored, ...changes } as never, false)[0];

  test.each(["findViolation", "wrong"])("checks the invariant in %s", async (name) => {
    await expect(buildTest({ [name]: () => "two leaders" }).run()).rejects.toThrow("two leaders");
  });

  test.each(["isClusterCommand", "isBeside"])("ignores commands that match %s", async (name) => {
    const run = (matches: boolean) =>
      buildTest({ model: { ...model, [name]: () => matches } }).run();
    await expect(run(true)).resolves.toBeUndefined();
    await expect(run(false)).rejects.toThrow("not linearizable");
  });

  test.each([
    ["wrong", { findViolation: first, wrong: second }],
    ["isBeside", { model: { ...model, isClusterCommand: first, isBeside: second } }],
  ])("rejects %s beside its replacement", (name, changes) => {
    expect(() => buildTest(changes)).toThrow(`Remove ${name}.`);
  });
});
