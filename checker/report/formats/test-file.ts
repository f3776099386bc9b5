import type { Json, Trace } from "../../result.ts";

export interface InstanceImport {
  /** Which initial state the run begins in. */
  readonly initial: number;
  /** What stands between the braces of the import. */
  readonly name: string;
  /** Evaluates to the instance, which may be inside the imported value. */
  readonly expression: string;
  readonly from: string;
}

/** A run as a test for vitest or for Node's own runner. What is expected to be broken must stay so, and the rest must be mended. */
export const formatTestFile = (
  trace: Trace,
  instance: InstanceImport,
  runner: "vitest" | "node:test",
  isExpected: boolean,
): string => {
  const { target, property, steps, loop } = trace;
  const [assertion, says] = isExpected
    ? ["assertBreaks", "is still broken by"]
    : ["assertAvoids", "is not broken by"];
  const text = (value: unknown) => JSON.stringify(value);
  const written = steps.slice(1).map(({ action, args }) => {
    const given = Object.keys(args).length === 0 ? "" : `, ${formatLiteral(args)}`;
    return `      [${text(action)}${given}],`;
  });
  return [
    `import { ${assertion} } from "quorate";`,
    `import { test } from ${text(runner)};`,
    `import { ${instance.name} } from ${text(instance.from)};`,
    "",
    `test(${text(`${target}: ${property} ${says} this run`)}, () => {`,
    `  ${assertion}(${instance.expression}, {`,
    `    property: ${text(property)},`,
    ...(instance.initial === 0 ? [] : [`    initial: ${instance.initial},`]),
    "    steps: [",
    ...written,
    "    ],",
    ...(loop === undefined ? [] : [`    loop: ${loop},`]),
    "  });",
    "});",
    "",
  ].join("\n");
};

/** As people write it: names without quotes where they need none. */
const formatLiteral = (value: Json): string => {
  if (Array.isArray(value)) return `[${value.map(formatLiteral).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(
    ([name, held]) =>
      `${/^[A-Za-z_$][\w$]*$/.test(name) ? name : JSON.stringify(name)}: ${formatLiteral(held)}`,
  );
  return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
};
