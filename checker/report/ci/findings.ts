// What a CI service is told of a result: everything that is not as recorded, with its place in the source.
import { isAbsolute, relative } from "node:path";
import { fileURLToPath } from "node:url";
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { DECLARED } from "../../../specs/language/spec.ts";
import { BROKEN } from "../../check/also-broken.ts";
import type { PropertyResult, Result, Trace } from "../../result.ts";
import { moduleOf } from "../around.ts";
import { placeFinder, thrownAt } from "../error-place.ts";
import { asRecorded } from "../last-line.ts";
import { sourceFinder } from "../source-location.ts";
import { traceLines } from "../trace-lines.ts";
import { actionText } from "../value-text.ts";
import { counted } from "../words.ts";

export interface Place {
  /** Relative to the root of the repository, with slashes. */
  readonly file: string;
  readonly line: number;
}

export interface Finding {
  readonly target: string;
  /** The property, or what else is wrong: `error`, `incomplete`, `expectation`. */
  readonly rule: string;
  readonly isProperty: boolean;
  readonly type: "violated" | "deadlocked" | "unwitnessed" | "error" | "incomplete" | "expectation";
  /** One line. */
  readonly message: string;
  /** The counterexample as the command line prints it. */
  readonly run: readonly string[];
  readonly steps: readonly { readonly text: string; readonly at?: Place }[];
  readonly at?: Place;
}

/** `root` is the folder to which places are relative. */
export const findingsOf = (
  result: Result,
  instance: Instance<AnySpec>,
  root: string,
): readonly Finding[] => {
  if (asRecorded(result)) return [];
  const { target, verdict, expected, properties, violations, mismatches } = result;
  const { spec, options } = instance;
  const module = moduleOf(instance);
  const source = sourceFinder(module, spec, root);
  const action = sourceFinder(module, spec, root, ["actions"]);
  const specAt = declaredAt(spec, root) ?? startOfModule(module, root);

  const finding = (
    rule: string,
    type: Finding["type"],
    message: string,
    at = specAt,
    trace?: Trace,
  ): Finding => ({
    ...{ target, rule, type, message },
    isProperty: Object.hasOwn(properties, rule),
    run: trace === undefined ? [] : traceLines(trace, spec),
    steps: (trace?.steps ?? []).map((step, i) => {
      const place = i === 0 ? specAt : (placeOf(action(step.action)?.at) ?? specAt);
      return {
        text: i === 0 ? "initially" : actionText(step.action, step.args),
        ...(place && { at: place }),
      };
    }),
    ...(at && { at }),
  });

  if (verdict === "error") {
    const message = result.message ?? "the spec or the call is wrong";
    const { stack } = result as { readonly stack?: string };
    const at = placeOf(placeFinder(instance, module, root)(message, stack));
    return [finding("error", "error", message, at, violations[0])];
  }
  if (verdict === "incomplete")
    return [finding("incomplete", "incomplete", result.message ?? "the search ended early")];
  const broken = Object.entries(properties).filter(
    ([name, property]) =>
      verdict !== expected &&
      BROKEN.includes(property.verdict) &&
      !options.outOfReach?.includes(name),
  );
  const found = broken.map(([name, property]) => {
    const trace = violations.find((violation) => violation.property === name);
    return finding(
      name,
      property.verdict as Finding["type"],
      brokenText(name, property, trace),
      placeOf(source(name)?.at),
      trace,
    );
  });
  const differs = mismatches.map(
    (one) => `${one.what}: expected ${one.expected}, found ${one.found}`,
  );
  if (found.length === 0 && verdict !== expected)
    differs.unshift(`the verdict is ${verdict}, and ${expected} is expected`);
  return differs.length === 0
    ? found
    : [...found, finding("expectation", "expectation", differs.join("; "))];
};

const brokenText = (
  name: string,
  { kind, verdict, depth }: PropertyResult,
  trace: Trace | undefined,
): string => {
  if (verdict === "unwitnessed") return `no reachable state satisfies the witness ${name}`;
  const after =
    depth === undefined || kind === "liveness" || trace?.loop !== undefined
      ? ""
      : ` after ${counted(depth - 1, "action")}`;
  return verdict === "deadlocked"
    ? `the protocol is deadlocked${after}`
    : `${name} is violated${after}`;
};

/** A file outside the repository is no place that a CI service could show. */
const placeOf = (at: string | undefined): Place | undefined => {
  const [, file, line] = /^(.+):(\d+)$/.exec(at ?? "") ?? [];
  return file === undefined || isAbsolute(file)
    ? undefined
    : { file: file.replaceAll("\\", "/"), line: Number(line) };
};

/** The first line of the instance's module, for a spec that is declared outside the repository. */
const startOfModule = (module: string | undefined, root: string): Place | undefined => {
  if (module === undefined) return undefined;
  const file = relative(root, module.startsWith("file:") ? fileURLToPath(module) : module);
  return /^\.\.[/\\]/.test(file) ? undefined : placeOf(`${file}:1`);
};

/** Where `spec` was called. A clone of the repository may have that function twice, as source and as built. */
const declaredAt = (spec: AnySpec, root: string): Place | undefined => {
  const { [DECLARED]: declared } = spec as { readonly [DECLARED]?: Error };
  const frames = declared?.stack
    ?.split("\n")
    .filter((frame) => !/[/\\]specs[/\\]language[/\\]spec\.[jt]s/.test(frame));
  return placeOf(thrownAt(frames?.join("\n"), root));
};
