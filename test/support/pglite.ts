import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { PGlite } from "@electric-sql/pglite";

// Another installation of PGlite has another creation time, and so gets its own file.
const { birthtimeMs } = statSync(createRequire(import.meta.url).resolve("@electric-sql/pglite"));
const emptyDatabase = join(
  import.meta.dirname,
  `../../node_modules/.cache/quorate/pglite-${birthtimeMs}.tar`,
);

/** Starts an empty database. Initializing one takes seconds, so later calls copy the first. */
export const createPGlite = async (): Promise<PGlite> => {
  if (existsSync(emptyDatabase))
    return PGlite.create({ loadDataDir: new Blob([readFileSync(emptyDatabase)]) });
  const database = await PGlite.create();
  const dump = await database.dumpDataDir("none");
  // The file appears at once, because a test in another process may be looking for it.
  const partial = `${emptyDatabase}.${process.pid}`;
  mkdirSync(dirname(emptyDatabase), { recursive: true });
  writeFileSync(partial, new Uint8Array(await dump.arrayBuffer()));
  renameSync(partial, emptyDatabase);
  return database;
};
