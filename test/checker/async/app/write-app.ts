// Writes small applications to a temporary folder.
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

const SERVER = `require("node:http")
  .createServer(async (request, response) => response.end(String(await answer(request, response))))
  .listen(3000)`;

/** The first file defines `answer`, and gets a server that calls it. Returns that file's path. */
export const writeApp = (files: Record<string, string>) => {
  const folder = temporaryFolder();
  const [entry] = Object.keys(files);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), name === entry ? `${text};\n${SERVER}` : text);
  }
  return join(folder, entry);
};
