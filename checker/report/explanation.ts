import { match } from "ts-pattern";
import type { AnySpec } from "../../specs/language/index.ts";
import type { Schema } from "../model/schema/schema.ts";
import type { AbstractFair, Because, DisabledAction, Part, Trace, Why } from "../result.ts";
import type { ReportContext } from "./context.ts";
import type { Definition } from "./source/definitions.ts";
import { decodeEscapes } from "./source/original-text.ts";
import { formatState, formatStateChanges, getVariableSchema } from "./state-text.ts";
import { formatList, formatRows, indent, type Row, splitIntoWords } from "./text-layout.ts";
import { formatAction, formatValue, getFieldSchema, isObject } from "./value-text.ts";

/** What a run goes to show: the property in its own words, why it fails, where it stands, and how to see it again. */
export const explainViolation = (trace: Trace, around: ReportContext): string[] => {
  if (trace.kind === undefined && trace.why?.error !== undefined)
    return formatErrorLines(trace.why.error, around.getReplayCommand(trace));
  const source = trace.property === undefined ? undefined : around.findDefinition(trace.property);
  const again = around.getReplayCommand(trace);
  return [
    `  × ${formatHeadline(trace)}`,
    ...indent(
      source === undefined
        ? formatCompiledPredicate(trace, around.spec)
        : [...(source.says ? [source.says] : []), ...source.text.split("\n")],
      4,
    ),
    ...indent(trace.why === undefined ? [] : formatReasons(trace, trace.why, source, around), 4),
    ...(source === undefined ? [] : [`    at ${source.at}`]),
    ...(again === undefined ? [] : [`    ${again}`]),
  ];
};

const formatErrorLines = (error: string, again: string | undefined): string[] => {
  const [first, ...rest] = error.split("\n");
  return [`  × ${first}`, ...indent([...rest, ...(again === undefined ? [] : [again])], 4)];
};

const formatHeadline = ({ property = "the spec", kind, why }: Trace): string => {
  const name = splitIntoWords(property) === property ? "it" : property;
  const said = splitIntoWords(property);
  if (why?.abstractFairness !== undefined)
    return `${said}: ${formatFairnessViolation(why.abstractFairness)}`;
  return match(kind)
    .with(
      "deadlock",
      () =>
        "deadlock: no action of the protocol is possible. If it may end in this state, declare that: terminal: (s) => …",
    )
    .with("step", () => `${said}: this step is not as ${name} demands`)
    .with(
      "refinement",
      () =>
        `${said}: ${why?.abstract?.before === undefined ? "this state is no initial state" : "this is no step"} of ${why?.abstract?.of ?? "the other spec"}`,
    )
    .with("witness", () => `${said}: reached, though declared out of reach`)
    .with(
      "liveness",
      () =>
        `${said}${formatChoice(why?.choice)}: this run is fair, and goes on for ever without it`,
    )
    .with(
      "invariant",
      undefined,
      () =>
        `${said}: ${name === "it" ? "the invariant" : `the invariant ${name}`} does not hold in this state`,
    )
    .exhaustive();
};

const formatFairnessViolation = ({ of, fairness, actions, args }: AbstractFair): string => {
  const steps = actions.map((action) => formatAction(action, args)).join(" or ");
  const when = fairness === "weak" ? "stays possible" : "is possible again and again";
  return `this run is fair, but breaks the ${fairness} fairness of ${of}: ${steps} ${when}, and never happens`;
};

/** `, for node2`. */
const formatChoice = (choice: Why["choice"] = []): string =>
  choice.length === 0 ? "" : `, for ${choice.map((value) => formatValue(value)).join(" and ")}`;

/** Where no source is found, the predicate as it runs. */
const formatCompiledPredicate = ({ property }: Trace, spec: AnySpec | undefined): string[] => {
  if (property === undefined) return [];
  const holds = [spec?.invariants, spec?.steps, spec?.witnesses, spec?.liveness]
    .map((named) => named?.[property])
    .find((found) => found !== undefined);
  return holds === undefined ? [] : decodeEscapes(String(holds)).split("\n");
};

const formatReasons = (
  trace: Trace,
  why: Why,
  source: Definition | undefined,
  around: ReportContext,
): string[] => [
  ...(why.error === undefined ? [] : [`it could not be evaluated: ${why.error}`]),
  ...(why.environment === undefined
    ? []
    : [
        `the environment still could: ${formatList(why.environment.map(({ action, args }) => formatAction(action, args)))}`,
      ]),
  ...formatDisabledActions(why.refused ?? [], around),
  ...formatCauses(why, source, around),
  ...formatFairnessHints(
    why.sufficient,
    why.sufficient?.length === 1 ? "this would rule it out" : "any of these would rule it out",
  ),
  ...formatFairnessHints(why.together, "these together would rule it out"),
  ...(why.sufficient?.length === 0 && why.together === undefined
    ? ["no fairness of the protocol's own actions would rule it out"]
    : []),
  ...(why.abstract === undefined ? [] : formatAbstractStep(trace, why.abstract, around.spec)),
];

const formatFairnessHints = (fair: Why["sufficient"] = [], how: string): string[] => {
  const told = fair.map(
    ({ action, fairness, by }) =>
      `${action} is ${fairness}ly fair${by === undefined ? "" : ` for each ${by.join(" and ")}`}`,
  );
  return told.length === 0 ? [] : [how, ...indent(told, 2)];
};

/** What the spec says itself comes first: it says most. */
const formatCauses = (
  { because, explanations = [], part }: Why,
  source: Definition | undefined,
  { spec, findOriginal: original = () => undefined }: ReportContext,
): string[] => {
  const written = (text: string) =>
    source?.original(`()=>${text}`) ?? original(`()=>${text}`) ?? decodeEscapes(text);
  const valuesIn = ({ values }: Part) =>
    values
      .map(
        ({ text, value }) =>
          `${written(text)} is ${formatValue(value, findSchemaOfExpression(text, spec))}`,
      )
      .join(", ");
  const where = (one: Part) => (one.values.length === 0 ? [] : [`  where ${valuesIn(one)}`]);
  const ofPart = (one: Part) =>
    one.text === undefined ? [valuesIn(one)] : [`${written(one.text)} is false`, ...where(one)];
  const ofQuantifier = (one: Because) =>
    one.part === undefined
      ? [formatQuantifier(one, source)]
      : [formatQuantifier(narrowToPart(one, one.part), source), ...where(one.part)];
  const lines = [
    ...explanations.flatMap((text) => text.split("\n")),
    ...(part === undefined ? [] : ofPart(part)),
    ...distinct(because.map((one) => ofQuantifier(one).join("\n"))).flatMap((text) =>
      text.split("\n"),
    ),
  ];
  return lines.length === 0 ? [] : ["because", ...indent(lines, 2)];
};

/** With nothing but this part of its predicate. */
const narrowToPart = (because: Because, { text }: Part): Because =>
  text === undefined
    ? because
    : { ...because, predicate: because.predicate.replace(/=>.*$/s, () => `=>${text}`) };

const removeIndices = (path: string): string => {
  const fewer = path.replace(/\[[^[\]]*\]/g, "");
  return fewer === path ? path : removeIndices(fewer);
};

/** The type of `s.node[n].votes`, by its names alone. */
const findSchemaOfExpression = (path: string, spec: AnySpec | undefined): Schema | undefined => {
  const [variable, ...names] = [...removeIndices(path).matchAll(/\.(\w+)/g)].map(
    ([, name]) => name,
  );
  let schema = getVariableSchema(spec?.state, variable);
  for (const name of names) {
    while (schema?.kind === "map") schema = schema.values;
    schema = getFieldSchema(schema, name);
  }
  while (schema?.kind === "map") schema = schema.values;
  return schema;
};

const distinct = (lines: readonly string[]): string[] => [...new Set(lines)];

/** `rm = rm2 fails s.rm[rm].state === "prepared"`. */
const formatDisabledActions = (
  refused: readonly DisabledAction[],
  { findOriginal: original = () => undefined, colors: paint }: ReportContext,
): string[] => {
  if (refused.length === 0) return [];
  const texts = refused.map(({ action, condition, text = "", choices }): Row => {
    const guard = original(text) ?? decodeEscapes(text.replace(/\s+/g, " "));
    const times = choices > 1 ? ` (${choices} times)` : "";
    return [
      action,
      choices === 0
        ? "has nothing to be done with"
        : `${condition === undefined ? "" : `${condition}: `}${guard}${times}`,
    ];
  });
  return ["each action is refused", ...formatRows(texts, paint)];
};

const formatQuantifier = (
  { over, quantifier, predicate, result, values }: Because,
  source: Definition | undefined,
): string => {
  const parameter = /^\(?\s*([A-Za-z_$][\w$]*)\s*\)?\s*=>/.exec(predicate)?.[1];
  const of =
    source?.original(predicate) ??
    decodeEscapes(parameter === undefined ? predicate : predicate.replace(/^.*?=>\s*/, ""));
  const all = parameter === undefined || parameter === over ? over : `${parameter} of ${over}`;
  const named = values.map((value) => formatValue(value)).join(", ");
  const one = parameter === undefined ? named : `${parameter} = ${named}`;
  return match({ quantifier, result })
    .with({ quantifier: "some", result: false }, () => `no ${all} satisfies ${of}`)
    .with({ quantifier: "some" }, () => `${one} satisfies ${of}`)
    .with({ quantifier: "every", result: false }, () => `${one} fails ${of}`)
    .with({ quantifier: "every" }, () => `every ${all} satisfies ${of}`)
    .otherwise(
      () => `${values.length} of ${over} satisfy ${of}${values.length > 0 ? `: ${named}` : ""}`,
    );
};

/** The step as the other spec sees it, which has no such step. */
const formatAbstractStep = (
  trace: Trace,
  { of, before, after }: NonNullable<Why["abstract"]>,
  spec: AnySpec | undefined,
): string[] => {
  const refined = trace.property === undefined ? undefined : spec?.refines?.[trace.property];
  const fields = (refined as { readonly of?: { readonly spec: AnySpec } } | undefined)?.of?.spec
    .state;
  if (!isObject(after)) return [`as ${of} sees it: ${formatValue(after)}`];
  if (!isObject(before)) return [`as ${of} sees it`, ...indent(formatState(after, fields), 2)];
  return [
    `as ${of} sees it, from`,
    ...indent(formatState(before, fields), 2),
    "to",
    ...indent(formatStateChanges(before, after, fields), 2),
  ];
};
