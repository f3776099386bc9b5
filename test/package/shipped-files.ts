// Lists what the package takes from the repository. package.ci.test.ts compares it with an install.
import { listProjectFiles, readProjectFile } from "../architecture/project-files.ts";

const GLOB_PARTS: Readonly<Record<string, string>> = { "**/": "(.*/)?", "*": "[^/]*", ".": "\\." };

const toPattern = (glob: string): RegExp =>
  new RegExp(`^${glob.replace(/\*\*\/|[*.]/g, (part) => GLOB_PARTS[part])}$`);

/** Returns all files but those in `dist/`. */
export const listShippedFiles = (): string[] => {
  const { files } = JSON.parse(readProjectFile("package.json"));
  const patterns = ["package.json", "README.md", "LICENSE", ...files].map(toPattern);
  return listProjectFiles().filter((file) => patterns.some((pattern) => pattern.test(file)));
};
