// Finds the rule of a spec that a mutant changes, so that the editor can open at it.

import { createPageSources } from "../../../checker/report/page/trace-data.ts";
import { nameStep } from "../../../checker/report/system-names.ts";
import { getWrittenAction, isSameAction } from "../../../specs/language/generated.ts";
import type { AnySpec, Instance, Mutant } from "../../../specs/language/index.ts";
import { findSystem } from "../../../specs/language/system/definition.ts";
import type { MutatedRule, Project, SourceRange } from "./types.ts";

type Members = Readonly<Record<string, unknown>>;

const findChangedMember = (before: unknown, after: unknown): string | undefined =>
  typeof before === "object" && typeof after === "object"
    ? Object.keys(after as Members).find(
        (name) => (before as Members)[name] !== (after as Members)[name],
      )
    : undefined;

/** A declaration goes on while its lines are indented further, or close its brackets. */
const findRange = (file: string, lines: readonly string[], start: number): SourceRange => {
  const depth = lines[start].search(/\S/);
  const continues = new RegExp(`^( {${depth + 1}}| {${depth}}[)}\\]])`);
  let end = start + 1;
  while (end < lines.length && continues.test(lines[end])) end++;
  return { file, line: start + 1, lastLine: end };
};

const findText = (files: Project["files"], text: string): SourceRange | undefined => {
  for (const [file, source] of Object.entries(files)) {
    const lines = source.split("\n");
    const start = lines.findIndex((line) => line.includes(text));
    if (start >= 0) return findRange(file, lines, start);
  }
  return undefined;
};

/** Narrows an action to its condition or effect, if that is written inside the action. */
const findInAction = (files: Project["files"], at: string, member: string | undefined) => {
  const [, file, line] = /^(.*):(\d+)$/.exec(at) ?? [];
  if (!Object.hasOwn(files, file)) return undefined;
  const lines = files[file].split("\n");
  const action = findRange(file, lines, Number(line) - 1);
  const start = lines.findIndex(
    (text, i) => i >= action.line && i < action.lastLine && text.includes(` ${member}:`),
  );
  return start < 0 ? action : findRange(file, lines, start);
};

/** Returns undefined for an instance that is not a mutant. `exportName` is the name of its choice. */
export const findMutatedRule = (
  instance: Instance<AnySpec>,
  exportName: string,
  files: Project["files"],
): MutatedRule | undefined => {
  const { mutant, base, spec } = instance as Mutant<AnySpec>;
  if (mutant === undefined) return undefined;
  const change =
    findText(files, JSON.stringify(mutant)) ??
    findText(files, `export const ${exportName.split(/[.[]/)[0]} `);
  const action = Object.keys(spec.actions).find(
    (name) => !isSameAction(base.spec.actions[name], spec.actions[name]),
  );
  // The mutant changes fairness, the initial states or a network.
  if (action === undefined) return { change };
  const [before, after] = [base.spec, spec].map(({ actions }) => getWrittenAction(actions[action]));
  const condition = findChangedMember(before.guard, after.guard);
  // Named conditions may be the same, although their objects are not.
  const isNamed = typeof before.guard === "object" && typeof after.guard === "object";
  const member = findChangedMember(before, isNamed ? { ...after, guard: before.guard } : after);
  const definition = createPageSources({ ...instance, spec: base.spec }, "/").action(action);
  // The conditions of a system's handlers have no names of their author's.
  const hasName = condition !== undefined && findSystem(spec) === undefined;
  return {
    name: hasName ? `${action}.${condition}` : nameStep(spec, action),
    rule: definition && findInAction(files, definition.at, condition ?? member),
    change,
  };
};
