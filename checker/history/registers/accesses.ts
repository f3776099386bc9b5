// Operations on registers as what they read and what they write, key by key: a history is linearizable if each key's is.
import { SpecError } from "../../../specs/language/spec-error.ts";
import type { Json } from "../../result.ts";
import { type Operation, toCanonicalText } from "../operation.ts";

/** Values are numbered; 0 is the initial one. */
export interface Access {
  readonly operation: Operation;
  /** What it found, or has to find. */
  readonly reads?: number;
  readonly writes?: number;
}

export interface Register {
  readonly key: Json | undefined;
  /** In the order of their invocations. What certainly had no effect, and what told nothing, is left out. */
  readonly accesses: readonly Access[];
  readonly values: readonly Json[];
}

export const groupIntoRegisters = (
  operations: readonly Operation[],
  initial: Json,
  place: (line: number) => string = (line) => `line ${line}`,
): Register[] => {
  const found = new Map<
    string,
    { key: Json | undefined; accesses: Access[]; values: Json[]; numbers: Map<string, number> }
  >();
  for (const operation of operations) {
    if (operation.outcome === "fail") continue;
    const name = toCanonicalText(operation.key);
    let register = found.get(name);
    if (!register) {
      register = {
        key: operation.key,
        accesses: [],
        values: [initial],
        numbers: new Map([[toCanonicalText(initial), 0]]),
      };
      found.set(name, register);
    }
    const { numbers, values } = register;
    const numberOf = (value: Json): number => {
      const text = toCanonicalText(value);
      const known = numbers.get(text);
      if (known !== undefined) return known;
      numbers.set(text, values.length);
      return values.push(value) - 1;
    };
    const access = toAccess(operation, numberOf, place);
    if (access) register.accesses.push(access);
  }
  return [...found.values()];
};

const toAccess = (
  operation: Operation,
  numberOf: (value: Json) => number,
  place: (line: number) => string,
): Access | undefined => {
  const { f, value, outcome, lines } = operation;
  switch (f) {
    case "read":
    case "get":
      return outcome === "ok" ? { operation, reads: numberOf(value) } : undefined;
    case "delete":
      return { operation, writes: numberOf(null) };
    case "cas": {
      if (!Array.isArray(value) || value.length !== 2)
        throw new SpecError(
          `${place(lines[0])}: the value of cas is ${toCanonicalText(value)}. Give [expected, new].`,
        );
      return { operation, reads: numberOf(value[0]), writes: numberOf(value[1]) };
    }
    default:
      return { operation, writes: numberOf(value) };
  }
};

/** Each value is written once, so that whoever reads it is known to have read that write. */
export const hasUniqueWrites = ({ accesses }: Pick<Register, "accesses">): boolean => {
  const written = new Set([0]);
  return accesses.every(
    ({ writes }) => writes === undefined || written.size < written.add(writes).size,
  );
};

/** Writes whose outcome is not known and that nobody saw explain nothing: they may as well not have happened. */
export const dropUnobservedWrites = (accesses: readonly Access[]): readonly Access[] => {
  const read = new Set(
    accesses.filter(({ operation: of }) => of.outcome === "ok").map(({ reads }) => reads),
  );
  for (;;) {
    const left = accesses.filter(
      ({ operation: of, writes }) => of.outcome === "ok" || read.has(writes),
    );
    const known = read.size;
    for (const { reads } of left) read.add(reads);
    if (read.size === known) return left;
  }
};
