// Gives the spec's ids the implementation's names, so that a report has one name for each node.
import type { Divergence } from "./divergence.ts";

/** Replaces ids such as `server1` wherever the spec speaks. The implementation's steps stay as they are. */
export const renameIds = (
  divergence: Divergence,
  names: Readonly<Record<string, string>>,
): Divergence => {
  const renameWords = (text: string): string =>
    text.replace(/[\w-]*\w/g, (word) => (Object.hasOwn(names, word) ? names[word] : word));
  const rename = <T>(value: T): T => {
    if (typeof value === "string") return renameWords(value) as T;
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map(rename) as T;
    return Object.fromEntries(
      Object.entries(value).map(([key, part]) => [renameWords(key), rename(part)]),
    ) as T;
  };
  const renameStep = <T extends { readonly args: unknown }>(step: T): T => ({
    ...rename(step),
    args: step.args,
  });
  const { run, step, ...rest } = divergence;
  return { ...rename(rest), run: run.map(renameStep), ...(step && { step: renameStep(step) }) };
};
