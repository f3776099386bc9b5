// Tells apart the specs that one file declares.
import { basename } from "node:path";
import { DECLARED } from "../../specs/language/spec.ts";
import type { SourceText } from "../loader/source-text.ts";
import { sliceEntry } from "./source-slice.ts";

/** A call of `spec({ ... })` in a source text. */
export interface SpecCall {
  readonly start: number;
  readonly end: number;
  /** Undefined if the name is computed. */
  readonly name: string | undefined;
}

/** The part of a spec by which its declaration is found. */
export interface DeclaredSpec {
  readonly name: string;
  readonly [DECLARED]?: Error;
}

export const getLineNumber = (text: string, index: number): number =>
  text.slice(0, index).split("\n").length;

export const findSpecCalls = (text: string): SpecCall[] =>
  [...text.matchAll(/\bspec\s*\(\s*(?=\{)/g)].map(({ index, 0: opening }) => {
    const literal = sliceEntry(text, index + opening.length);
    const name = /\bname:\s*(?:(["'`])([^"'`$]*)\1)?/.exec(literal)?.[2];
    return { start: index, end: index + opening.length + literal.length, name };
  });

/** The call that made this spec: the one on the line of its stack trace, or else the only one with its name. */
export const findOwnCall = (
  spec: DeclaredSpec,
  source: SourceText,
  calls: readonly SpecCall[],
): SpecCall | undefined => {
  const line = Number.parseInt(
    spec[DECLARED]?.stack?.split(
      new RegExp(`[/\\\\]${escapeRegExp(basename(source.path))}[^:\\n]*:`),
    )[1] ?? "",
    10,
  );
  const possible = calls.filter(({ name }) => name === undefined || name === spec.name);
  const onLine = possible.filter(({ start }) => getLineNumber(source.text, start) === line);
  if (onLine.length === 1) return onLine[0];
  const named = possible.filter(({ name }) => name !== undefined);
  return named.length === 1 ? named[0] : undefined;
};

/** The innermost call around a place. */
export const findEnclosingCall = (
  calls: readonly SpecCall[],
  index: number,
): SpecCall | undefined => calls.filter(({ start, end }) => start <= index && index < end).at(-1);

/** A mutant has an `actions` section too, but what it lists there is a deliberate mistake. */
export const isInMutant = (text: string, index: number): boolean =>
  [...text.slice(0, index).matchAll(/\bmutant\s*\(/g)].some(
    (call) => call.index + sliceEntry(text, call.index).length > index,
  );

export const escapeRegExp = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
