// The database's conformance plan has simulated clients. These runs put the real client under the
// same comparisons, and also check the outcomes that it reports.
import { expect, test } from "vitest";
import type {
  DirectoryAnswer,
  GroupClient,
} from "../../../../impl/services/database/client/group-client.ts";
import type { Isolation } from "../../../../impl/services/database/directory.ts";
import { isLarge, seedCount } from "../../../large.ts";
import { runRealClients } from "./client-workload.ts";

const SIZES = isLarge ? [1, 2, 3, 4, 5] : [3];
const RUNS_PER_SIZE = isLarge ? seedCount(5) : 2;
const MAX_RUNS_PER_BUG = 30;

test.each(["serializable", "snapshot"] as const)(
  "the client's %s transactions conform under faults",
  async (isolation) => {
    for (let seed = 0; seed < RUNS_PER_SIZE * SIZES.length; seed++) {
      const size = SIZES[seed % SIZES.length];
      const commits = runRealClients({ seed, size, isolation });
      await expect(commits, `${size} nodes, seed ${seed}`).resolves.toBeGreaterThan(0);
    }
  },
);

interface ClientBug {
  readonly isolation: Isolation;
  readonly seedBug: (groups: GroupClient) => GroupClient;
  readonly report: RegExp;
}

// Every shard behaves as its model says, so only the spec or the check of isolation finds these.
const BUGS: Record<string, ClientBug> = {
  "the client takes its commit number before it prepares": {
    isolation: "snapshot",
    seedBug: (groups) => {
      let early: DirectoryAnswer;
      const directory: GroupClient["directory"] = async (command) => {
        if (command.type === "tick") return early;
        const answer = await groups.directory(command);
        if (command.type === "now") early = await groups.directory({ type: "tick" });
        return answer;
      };
      return { ...groups, directory };
    },
    report: /keysReadWithoutItsWrites/,
  },
  "the client commits although a shard has not prepared": {
    isolation: "serializable",
    seedBug: (groups) => ({
      ...groups,
      shard: async (of, command) => {
        const answer = await groups.shard(of, command);
        const isIgnored = command.type === "prepare" && !command.commits && answer.type === "waits";
        return isIgnored ? { type: "prepared" } : answer;
      },
    }),
    report: /canCommit/,
  },
  "the client releases a read lock before it commits": {
    isolation: "serializable",
    seedBug: (groups) => ({
      ...groups,
      shard: async (of, command) => {
        const answer = await groups.shard(of, command);
        if (command.type === "lock" && answer.type === "found")
          await groups.shard(of, { type: "finish", transaction: command.transaction, at: null });
        return answer;
      },
    }),
    report: /overwritersOfItsReads/,
  },
  "the client does not send its deletions": {
    isolation: "serializable",
    seedBug: (groups) => ({
      ...groups,
      shard: (of, command) =>
        groups.shard(
          of,
          command.type === "prepare"
            ? { ...command, writes: command.writes.filter(({ value }) => value !== null) }
            : command,
        ),
    }),
    report: /the writes of a committed transaction/,
  },
};

// These bugs need no replication, and a single node is much faster to simulate.
test.each(Object.entries(BUGS))(
  "the database diverges if %s",
  async (_, { isolation, seedBug, report }) => {
    const runAll = async () => {
      for (let seed = 0; seed < MAX_RUNS_PER_BUG; seed++)
        await runRealClients({ seed, size: 1, isolation }, seedBug);
    };
    await expect(runAll()).rejects.toThrow(report);
  },
);
