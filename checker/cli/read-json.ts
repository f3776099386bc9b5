// Reads the configuration files of a user's project.
import { readFileSync } from "node:fs";

const STRING_OR_COMMENT = /("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[\s\S]*?\*\//g;
const STRING_OR_LAST_COMMA = /("(?:[^"\\]|\\.)*")|,(?=\s*[\]}])/g;

/** Accepts the comments and trailing commas of a tsconfig.json. A missing or malformed file is empty. */
export const readJson = (file: string): Record<string, unknown> => {
  try {
    const text = readFileSync(file, "utf8").trim();
    return {
      ...JSON.parse(text.replace(STRING_OR_COMMENT, "$1").replace(STRING_OR_LAST_COMMA, "$1")),
    };
  } catch {
    return {};
  }
};
