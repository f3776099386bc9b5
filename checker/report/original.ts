import { readModuleSources } from "../loader/source-text.ts";
import { findOriginalText } from "./source-slice.ts";

/** A condition as its author wrote it, since what runs has been through a compiler. */
export type OriginalTextFinder = (condition: string) => string | undefined;

/** Looks for conditions in the text of the module that exports the spec, and of what that imports. */
export const createOriginalTextFinder = (module: string | undefined): OriginalTextFinder => {
  if (module === undefined) return () => undefined;
  let texts: readonly string[] | undefined;
  return (condition) => {
    texts ??= readModuleSources(module).map(({ text }) => text);
    for (const text of texts) {
      const found = findOriginalText(condition, text);
      if (found !== undefined) return found;
    }
    return undefined;
  };
};
