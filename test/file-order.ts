// The order of the files in `npm test`.
import { BaseSequencer, type TestSpecification } from "vitest/node";

/** The command registers a loader for TypeScript, which would disturb other tests after it. */
export const COMMAND_FOLDERS: readonly string[] = ["test/checker/cli/", "test/docs/"];

const getSortKey = ({ project, moduleId }: TestSpecification): string => {
  const isLast = COMMAND_FOLDERS.some((folder) => moduleId.includes(`/${folder}`));
  return `${project.name} ${Number(isLast)} ${moduleId}`;
};

/** Runs one folder after another, because the files of a folder warm up the same code. */
export class FolderSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files.toSorted((one, other) => (getSortKey(one) < getSortKey(other) ? -1 : 1));
  }
}
