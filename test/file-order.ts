// The order of the files in `npm test`.
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** The command registers a loader for TypeScript, which would disturb other tests after it. */
export const COMMAND_FOLDERS: readonly string[] = ["test/checker/cli/", "test/docs/"];

/**
 * Starting a process and inspecting closures take longer in a worker that has loaded much, so the
 * tests that do these come first. The catalogue then warms up the engines for the checker's tests.
 */
const FIRST_FOLDERS = ["test/checker/prove/", "test/impl/runtime/", "test/impl/", "test/specs/"];

const getRank = (file: string): number => {
  const isIn = (folder: string): boolean => file.includes(`/${folder}`);
  if (FIRST_FOLDERS.some(isIn)) return FIRST_FOLDERS.findIndex(isIn);
  return FIRST_FOLDERS.length + Number(COMMAND_FOLDERS.some(isIn));
};

const getSortKey = ({ project, moduleId }: TestSpecification): string =>
  `${project.name} ${getRank(moduleId)} ${moduleId}`;

/** Runs one folder after another, because the files of a folder warm up the same code. */
export class FolderSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files.toSorted((one, other) => (getSortKey(one) < getSortKey(other) ? -1 : 1));
  }
}
