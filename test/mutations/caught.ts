// The record of the mutations that the tests are known to catch.
import { readFileSync, writeFileSync } from "node:fs";
import { readProjectFile } from "../architecture/project-files.ts";
import { listMutations } from "./choose.ts";

/** By the id of a mutation: its source file, and the test file that failed with it. */
export type CaughtMutations = Record<string, { readonly file: string; readonly test: string }>;

const RECORD = new URL("caught.json", import.meta.url);

export const readCaught = (): CaughtMutations => JSON.parse(readFileSync(RECORD, "utf8"));

export const writeCaught = (caught: CaughtMutations): void =>
  writeFileSync(RECORD, `${JSON.stringify(caught, null, 2)}\n`);

/** Describes each entry that cannot be tried again. `files` are those of the project. */
export const listOutdated = (caught: CaughtMutations, files: readonly string[]): string[] =>
  Object.entries(caught).flatMap(([id, { file, test }]) => {
    const mutations = files.includes(file) ? listMutations(file, readProjectFile(file)) : [];
    if (!mutations.some((mutation) => mutation.id === id))
      return `${id}: its line is no longer in ${file}. Delete it from test/mutations/caught.json.`;
    if (!files.includes(test))
      return `${id}: ${test} caught it, and is gone. To find another test, run: npm run mutations -- --record ${id}`;
    return [];
  });
