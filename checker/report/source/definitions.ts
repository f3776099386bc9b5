import { basename, relative } from "node:path";
import { DECLARED } from "../../../specs/language/spec.ts";
import { readModuleSources, type SourceText } from "../../loader/source-text.ts";
import type { Untyped } from "../../model/schema/schema.ts";
import { findOriginalText, sliceDedentedEntry, sliceEntry } from "./original-text.ts";

// Tells apart the specs that one file declares.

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

/** A property as its author wrote it. */
export interface Definition {
  /** `specs/commit/two-phase-commit.ts:97`. */
  readonly at: string;
  readonly text: string;
  /** The comment above it. */
  readonly says?: string;
  /** The body of a predicate as it was written, since what runs has been through a compiler. */
  readonly original: (predicate: string) => string | undefined;
}

export type DefinitionFinder = (property: string) => Definition | undefined;

const PROPERTY_SECTIONS: readonly string[] = [
  "invariants",
  "steps",
  "witnesses",
  "refines",
  "liveness",
];

/**
 * Finds a spec's properties in the text of the module that exports it and of what that imports. It is a search, not a
 * parser: it may find nothing, it never fails, and no verdict rests on it.
 */
export const createDefinitionFinder = (
  module: string | undefined,
  spec: DeclaredSpec,
  cwd: string,
  sections = PROPERTY_SECTIONS,
): DefinitionFinder => {
  if (module === undefined) return () => undefined;
  let sources: SourceText[] | undefined;
  return (property) => {
    sources ??= putSpecFileFirst(spec.name, readModuleSources(module));
    const entries = sources.flatMap((source) => findEntries(source, spec, property, sections));
    const running = sections
      .map((section) => Reflect.get(spec, section)?.[property])
      .find((found) => found !== undefined);
    const entry = entries.find(({ isOwn }) => isOwn) ?? chooseInherited(entries, running);
    if (entry === undefined) return undefined;
    const { source, start, text } = entry;
    const near = relative(cwd, source.path);
    const says = findCommentAbove(source.text, start);
    // A quantifier may stand in a helper that the property calls.
    const texts = [text, ...sources.map(({ text }) => text)];
    return {
      at: `${near.startsWith("..") ? source.path : near}:${getLineNumber(source.text, start)}`,
      text,
      ...(says === undefined ? {} : { says }),
      original: (predicate) => findFirstResult(texts, (text) => findOriginalText(predicate, text)),
    };
  };
};

/** The file that names the spec comes first: two specs may promise something of the same name. */
const putSpecFileFirst = (spec: string, sources: SourceText[]): SourceText[] => {
  const names = (source: SourceText) =>
    new RegExp(`\\bname:\\s*["'\`]${escapeRegExp(spec)}["'\`]`).test(source.text);
  return [...sources.filter(names), ...sources.filter((source) => !names(source))];
};

const findFirstResult = <T, R>(
  all: readonly T[],
  find: (one: T) => R | undefined,
): R | undefined => {
  for (const one of all) {
    const found = find(one);
    if (found !== undefined) return found;
  }
  return undefined;
};

/** A place where the name stands as an entry of a section. */
interface Entry {
  readonly source: SourceText;
  readonly start: number;
  readonly text: string;
  /** Whether it is written in the call that made the spec. */
  readonly isOwn: boolean;
  /** Whether it is written in any call of `spec`. */
  readonly isInSpec: boolean;
}

/** At most one entry for each section in the text, best one on a line of its own. */
const findEntries = (
  source: SourceText,
  spec: DeclaredSpec,
  property: string,
  sections: readonly string[],
): Entry[] => {
  const { text } = source;
  if (!text.includes(property)) return [];
  const calls = findSpecCalls(text);
  const ownCall = findOwnCall(spec, source, calls);
  const name = `["']?${escapeRegExp(property)}["']?\\s*[:(,]`;
  const headings = sections.flatMap((section) => [
    ...text.matchAll(new RegExp(`\\b${section}\\b\\s*[:=]\\s*\\{`, "g")),
  ]);
  return headings.flatMap(({ index }) => {
    const entries = sliceEntry(text, index);
    const found =
      new RegExp(`^[ \\t]*${name}`, "m").exec(entries) ??
      new RegExp(`(?<=[{,][ \\t]*)${name}`).exec(entries);
    if (found === null) return [];
    const start = index + found.index + (found[0].length - found[0].trimStart().length);
    const call = findEnclosingCall(calls, start);
    if (call === undefined && isInMutant(text, start)) return [];
    const isInSpec = call !== undefined;
    return [
      {
        source,
        start,
        text: sliceDedentedEntry(text, start),
        isInSpec,
        isOwn: isInSpec && call === ownCall,
      },
    ];
  });
};

const INLINE_FUNCTION = /^[^:(]+:\s*(\([^)]*\)|[\w$]+)\s*(:[^=]+)?=>/;

/**
 * An entry outside the spec's own call may be inherited, or may be another spec's. The function that runs decides where it can.
 * If several in one file remain, none is chosen: no quote is better than a wrong one.
 */
const chooseInherited = (entries: readonly Entry[], running: Untyped): Entry | undefined => {
  const code = running?.conclusion ?? running?.mapping ?? running?.effect ?? running;
  const matching =
    code === undefined
      ? undefined
      : entries.find(({ text }) => findOriginalText(String(code), text) !== undefined);
  if (matching !== undefined) return matching;
  const isForeign = ({ text, isInSpec }: Entry) =>
    code !== undefined && isInSpec && INLINE_FUNCTION.test(text);
  const [first, second] = entries.filter((entry) => !isForeign(entry));
  return first?.source === second?.source ? undefined : first;
};

const findCommentAbove = (text: string, start: number): string | undefined => {
  const before = text.slice(0, text.lastIndexOf("\n", start) + 1);
  const comment =
    /\/\*\*((?:(?!\*\/)[\s\S])*)\*\/\s*$/.exec(before)?.[1] ??
    /(?:^|\n)((?:[ \t]*\/\/.*\n)+)$/.exec(before)?.[1];
  const said = comment
    ?.replace(/^[ \t]*(\/\/|\*)/gm, "")
    .replace(/\s+/g, " ")
    .trim();
  return said || undefined;
};
