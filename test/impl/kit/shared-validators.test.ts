// Validators are cached by the identity of their fields, so a copy of those gets a new one.
import fc from "fast-check";
import { expect, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { resolveConfig } from "../../../impl/kit/config.ts";
import { compiledUnionOf, unionOf, type Variants } from "../../../impl/kit/schema.ts";

const { schema } = casPaxos;

const tryResolve = (protocol: typeof casPaxos, input: object) => {
  try {
    return resolveConfig(protocol, input);
  } catch (error) {
    return String(error);
  }
};

test("a reused type resolves or rejects a configuration as a new one does", () => {
  const anyInput = fc.record(
    { nodes: fc.subarray(["a", "b"]), retry: fc.tuple(fc.nat(3), fc.nat(3)) },
    { requiredKeys: ["nodes"] },
  );
  const kinds = fc.sample(anyInput, 50).map((input) => {
    const copy = { ...casPaxos, schema: { ...schema, config: { ...schema.config } } };
    const expected = tryResolve(copy, input);
    expect(tryResolve(casPaxos, input)).toEqual(expected);
    return typeof expected;
  });
  expect(new Set(kinds)).toEqual(new Set(["object", "string"]));
});

test("a reused union accepts what a new one does, and not the variants of another", () => {
  const unions: Variants[] = [{ ping: {} }, { pong: {} }];
  for (const variants of [...unions, ...unions])
    for (const value of [{ type: "ping" }, { type: "pong" }, { type: "ping", extra: 1 }])
      expect(compiledUnionOf(variants).safeParse(value).success).toBe(
        unionOf(variants).safeParse(value).success,
      );
});
