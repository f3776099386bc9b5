// Tests how a spec declares a network. `unordered` and `ordered` hold messages in flight, each with
// a sender and a receiver. `sentMessages` is the set of all messages ever sent. `any()` makes an
// action's parameter range over a network's messages.
import { describe, expect, expectTypeOf, test } from "vitest";
import {
  boolean,
  ids,
  ordered,
  range,
  SpecError,
  sentMessages,
  unordered,
  type Write,
} from "../../specs/language/index.ts";

const Node = ids("node", 2);
const Term = range(0, 2);

describe("the message fields from, to and type are reserved", () => {
  const networks = { unordered, ordered };
  for (const [name, network] of Object.entries(networks)) {
    test.each(["from", "to", "type"])(`${name} rejects messages with a field "%s"`, (field) => {
      const create = () =>
        network({ between: Node, messages: { Ask: { [field]: Term } }, atMost: 1 });
      expect(create).toThrow(SpecError);
      expect(create).toThrow(
        `message Ask: the network sets the field "${field}" itself; choose another name${field === "type" ? "" : ", or leave out between"}`,
      );
    });
  }

  test("sentMessages has no envelope, so it allows a field named from", () => {
    expect(sentMessages({ Ask: { from: Node } })).toMatchObject({
      discipline: "sent",
      shapes: { Ask: { from: { kind: "ids" } } },
    });
  });
});

test("message types keep their declared order, and start with from and to", () => {
  const { shapes } = unordered({
    between: Node,
    messages: { Vote: { granted: boolean }, Ask: { term: Term } },
    atMost: 1,
  }) as unknown as {
    shapes: Record<string, object>;
  };
  expect(Object.entries(shapes).map(([type, fields]) => [type, Object.keys(fields)])).toEqual([
    ["Vote", ["from", "to", "granted"]],
    ["Ask", ["from", "to", "term"]],
  ]);
});

test("any() accepts only declared message types", () => {
  const sent = sentMessages({ Ask: {}, Stop: {} });
  expect(sent.any("Ask")).toMatchObject({ kind: "drawn", tag: "Ask", network: sent });
  expect(sent.any()).toMatchObject({ kind: "drawn", tag: undefined });
  // @ts-expect-error there is no such type
  expect(() => sent.any("Aks")).toThrow(
    'any("Aks"): unknown message type; the types are Ask, Stop',
  );
});

test("a network has no whenFull by default, and needs no atMost", () => {
  expect(unordered({ between: Node, messages: { Ask: {} }, atMost: 1 })).toMatchObject({
    whenFull: undefined,
    atMost: 1,
  });
  expect(unordered({ between: Node, messages: { Ask: {} } })).toMatchObject({ atMost: 4 });
  expect(
    ordered({ between: Node, messages: { Ask: {} }, atMost: 1, whenFull: "loseNewest" }),
  ).toMatchObject({
    whenFull: "loseNewest",
    discipline: "ordered",
  });
});

test("the pattern of clear has only from and to, unless it names a type", () => {
  const state = {
    net: ordered({ between: Node, messages: { Ask: { term: Term }, Stop: {} }, atMost: 1 }),
  };
  const [node] = Node.values;
  const clear: Write<typeof state>["net"]["clear"] = () => {};
  expectTypeOf(clear).toBeCallableWith();
  clear({ from: node });
  clear({ type: "Ask", to: node, term: 1 });
  // @ts-expect-error the type is missing
  clear({ term: 1 });
  // @ts-expect-error this type has no term
  clear({ type: "Stop", term: 1 });
});
