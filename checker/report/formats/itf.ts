// A run in the Informal Trace Format, which Apalache, Quint and the viewers and libraries made for them read.
import type { Model } from "../../model/definition/model.ts";
import type { Trace } from "../../result.ts";
import { formatAction } from "../value-text.ts";
import { type TlaValue, toTlaValue } from "./tla-value.ts";

export const formatItf = (trace: Trace, { variables }: Model): string => {
  const states = trace.steps.map(({ action, args, state }, index) => ({
    "#meta": { index, action: index === 0 ? "init" : formatAction(action, args) },
    ...Object.fromEntries(
      variables.map(({ name, schema }) => [name, toItfValue(toTlaValue(state[name], schema))]),
    ),
  }));
  const { target, module, mutant, constants, verdict, property, loop } = trace;
  const about = {
    format: "ITF",
    "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
    source: target,
    status: property === undefined ? verdict : `${verdict}: ${property}`,
    // So that the run can be read again.
    quorate: { target, module, mutant, constants },
  };
  // A state a line, for people who look into the file.
  return [
    `{ "#meta": ${JSON.stringify(about)},`,
    `  "vars": ${JSON.stringify(variables.map(({ name }) => name))},`,
    ...(loop === undefined ? [] : [`  "loop": ${loop},`]),
    '  "states": [',
    states.map((state) => `    ${JSON.stringify(state)}`).join(",\n"),
    "] }",
    "",
  ].join("\n");
};

const toItfValue = (value: TlaValue): unknown => {
  switch (value.kind) {
    case "scalar":
      return typeof value.value === "number" ? { "#bigint": String(value.value) } : value.value;
    case "set":
      return { "#set": value.of.map(toItfValue) };
    case "sequence":
      return value.of.map(toItfValue);
    case "function":
      return { "#map": value.of.map(([key, held]) => [toItfValue(key), toItfValue(held)]) };
    case "record":
      return Object.fromEntries(value.of.map(([name, held]) => [name, toItfValue(held)]));
  }
};
