// A search remembers the server's answers, and answers a plain BEGIN itself. It must find the same
// outcomes as one that sends everything to the server.
import { afterEach, expect, test, vi } from "vitest";
import { realPostgres } from "../../../../checker/async/index.ts";
import { append, inTransaction, listOutcomes, type Program, SCHEMA } from "./programs.ts";

const READ = "select log from logs where id = 1";

const postgres = realPostgres(SCHEMA);

afterEach(() => void vi.unstubAllEnvs());

const PROGRAMS: [string, Program[]][] = [
  ["row locks", [inTransaction(append("a")), inTransaction(append("b"))]],
  [
    "a snapshot",
    [["begin isolation level repeatable read", READ, append("a"), "commit"], [append("b")]],
  ],
  ["a batch", [[`${append("a")}; commit; ${append("c")}; rollback`], [READ]]],
];

test.each(PROGRAMS)(
  "cached answers and a local BEGIN keep every outcome: %s",
  async (_, programs) => {
    const cached = await listOutcomes(postgres, programs);
    vi.stubEnv("QUORATE_PG_LIVE", "1");
    const sentToServer = programs.map((program) =>
      program.map((sql) => `${sql} -- not a plain BEGIN`),
    );
    expect(cached).toBeInstanceOf(Array);
    expect(cached).toEqual(await listOutcomes(postgres, sentToServer));
  },
);
