// A logged write whose `apply` throws stops every node. So the built-in state machines must answer
// every command that their schemas accept. The commands here are generated from those schemas.
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import type { z } from "zod";
import { coordinator } from "../../../impl/commit/replicated-coordinator/coordinator.ts";
import { createCommandParser } from "../../../impl/kit/command-parser.ts";
import { type AnyStateMachine, applyCommand } from "../../../impl/kit/state-machine.ts";
import { withDependencies } from "../../../impl/services/database/dependencies.ts";
import { directory } from "../../../impl/services/database/directory.ts";
import { shard } from "../../../impl/services/database/shard.ts";
import { MAX_STORE_BYTES } from "../../../impl/storage/key-value/admission.ts";
import { storeCommandNames } from "../../../impl/storage/key-value/execute.ts";
import { keyValue } from "../../../impl/storage/key-value/key-value.ts";
import { lockService } from "../../../impl/transactions/lock-service/lock-service.ts";
import { seedCount } from "../../large.ts";
import type { Untyped } from "../kit/machine/logs.ts";

// The values are few, so that commands meet each other's keys, locks and transactions.
const NUMBERS = [0, 1, 2, 3, 20_000, 2 ** 32, Number.MAX_SAFE_INTEGER];
const STRINGS = [
  ...["", "a", "b", "z", "__proto__", "constructor", "\uffff!", "😀", "*", "[a-"],
  ...["0000000000000001.a@0", "0000000000000002.b@0", "0000000000000003.c@99"],
];
const REDIS_ARGUMENTS = [
  ...STRINGS,
  ...["0", "1", "-1", "9007199254740993", "9223372036854775807", "-9223372036854775808"],
  ...["EX", "PXAT", "NX", "GT", "GET", "IFEQ", "KEEPTTL", "MATCH", "COUNT"],
];

const anyCall = fc
  .tuple(
    fc.constantFrom(...storeCommandNames),
    fc.constantFrom("a", "b", "0", "__proto__"),
    fc.array(fc.constantFrom(...REDIS_ARGUMENTS), { maxLength: 3 }),
  )
  .map((parts) => parts.flat());

const anyFields = (fields: Record<string, z.ZodType>): fc.Arbitrary<object> =>
  fc.record(
    Object.fromEntries(
      Object.entries(fields).map(([name, type]) => [
        name,
        name === "calls" ? fc.array(anyCall, { minLength: 1 }) : anyValue(type),
      ]),
    ),
  );

const anyValue = (type: z.ZodType): fc.Arbitrary<unknown> => {
  const definition: Untyped = type.def;
  const anyValid = (values: unknown[]) =>
    fc.constantFrom(...values.filter((value) => type.safeParse(value).success));
  switch (definition.type) {
    case "object":
      return anyFields(definition.shape);
    case "array":
      return fc.array(anyValue(definition.element), { maxLength: 3 });
    case "tuple":
      return fc.tuple(...definition.items.map(anyValue));
    case "optional":
    case "default":
    case "nullable":
    case "readonly":
      return fc.option(anyValue(definition.innerType), {
        nil: definition.type === "nullable" ? null : undefined,
      });
    case "enum":
      return anyValid(Object.values(definition.entries));
    default:
      return anyValid([...NUMBERS, ...STRINGS, true, false]);
  }
};

test.for<AnyStateMachine>([
  keyValue,
  lockService,
  coordinator,
  withDependencies(directory),
  withDependencies(shard),
])("$name answers every valid command", (machine) => {
  const parse = createCommandParser(machine.commands);
  const anyCommand = fc.oneof(
    ...Object.keys(machine.commands).map((type) =>
      anyFields(machine.commands[type]).map((fields) => ({ ...fields, type })),
    ),
  );
  const applied = new Set<string>();
  fc.assert(
    fc.property(fc.array(anyCommand, { maxLength: 60, size: "max" }), (commands) => {
      const state = machine.initial();
      for (const command of commands.map(parse)) {
        if (typeof command === "string") continue;
        applyCommand(machine, state, command);
        applied.add(command.type);
      }
    }),
    { numRuns: seedCount(100) },
  );
  expect([...applied].sort()).toEqual(Object.keys(machine.commands).sort());
});

test("the store refuses small requests whose padding would not fit into memory", () => {
  const offset = 500_000;
  const store = keyValue.initial();
  const admit = (part: number) => {
    // Each zero counts as its JSON form, which has six characters.
    const length = Math.ceil((part * MAX_STORE_BYTES) / (6 * offset));
    const calls = Array.from({ length }, (_, i) => ["setrange", `${part} ${i}`, `${offset}`, "x"]);
    const context = { isClockConfirmed: true, warn: () => {} };
    return keyValue.admit?.(store, { type: "run", calls, whole: true, watched: [] }, context);
  };
  expect(admit(1)).toContain("padding");
  expect(admit(0.6)).toMatchObject({ type: "run" });
  // The first request has not been applied yet.
  expect(admit(0.5)).toContain("padding");
  const later = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 20_000);
  onTestFinished(() => later.mockRestore());
  expect(admit(0.5)).toMatchObject({ type: "run" });
});
