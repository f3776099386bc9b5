// The smaller services as an operator runs them: three processes, `quorate ask`, kill -9, and `quorate status`.
import { expect, test } from "vitest";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";
import { kill } from "./processes.ts";
import { runCommand, spawnQuorate, startCliCluster } from "./quorate-run.ts";

const NAMES = ["a", "b", "c"] as const;
type Name = (typeof NAMES)[number];

interface Service {
  /** Runs `quorate ask` at a node, and expects the output to contain `answer`. Returns the output. */
  ask(at: Name, line: string, answer: string): Promise<string>;
  /** Repeats the command until its output contains `answer`. */
  askUntil(at: Name, line: string, answer: string): Promise<void>;
  /** Asks all nodes at the same time. */
  askAll(line: string, answer: string): Promise<unknown>;
  kill(node: Name): Promise<unknown>;
  /** Kills all nodes, and starts them again. */
  restartAll(): Promise<void>;
}

const commitScenario = async ({ askAll, ask, restartAll }: Service): Promise<void> => {
  await askAll("prepare --transaction t", "committed");
  await restartAll();

  // The outcome is durable, so a later abort cannot change it.
  await ask("b", "abort --transaction t", "committed");
};

const replicationScenario = async ({ ask, askUntil, restartAll }: Service): Promise<void> => {
  await ask("a", "put --key k --value blue", "");
  await restartAll();
  await askUntil("c", "get --key k", "blue");
};

/** The highest node, c, must win before and after a restart. */
const electionScenario =
  (line: string) =>
  async ({ askUntil, restartAll }: Service): Promise<void> => {
    await askUntil("a", line, '"c"');
    await restartAll();
    await askUntil("b", line, '"c"');
  };

/** Each key is what follows `quorate run`: a protocol and its flags. */
const scenarios: Readonly<Record<string, (service: Service) => Promise<void>>> = {
  paxos: async ({ ask, restartAll, kill }) => {
    await ask("a", "propose --name n --value blue", "blue");
    await restartAll();
    await kill("a");

    // The first value stays chosen.
    await ask("b", "propose --name n --value red", "blue");
  },
  "lamport-mutex --patience 200,200": async ({ ask, askUntil, restartAll }) => {
    await askUntil("a", "acquire --owner x", "granted");
    await restartAll();
    await ask("b", "acquire --owner y", "waiting");
    await ask("a", "release --owner x", "released");
    await askUntil("b", "acquire --owner y", "granted");
  },
  "deadlock-detection --patience 200,200": async ({ ask, askUntil, restartAll }) => {
    await ask("a", "lock --transaction t1 --key x", "granted");
    await ask("b", "lock --transaction t2 --key y", "granted");
    await ask("b", "lock --transaction t1 --key y", "waiting");
    await restartAll();

    // This request closes a cycle with the wait from before the restart.
    await askUntil("a", "lock --transaction t2 --key x", "victim");
    await ask("b", "release --transaction t2", "released");
    await ask("b", "lock --transaction t1 --key y", "granted");
  },
  "hash-partitioning": async ({ ask, restartAll, kill }) => {
    for (const key of "uvwxyz") await ask("a", `put --key ${key} --sort 1 --value blue`, "written");

    // Move all hash slots to c, which can then serve every key on its own.
    await ask("a", "move --first 0 --last 255 --to c", "arrived");
    await restartAll();
    await Promise.all([kill("a"), kill("b")]);
    for (const key of "uvwxyz") await ask("c", `list --key ${key}`, "blue");
  },
  "commit-coordinator": async ({ ask, restartAll, kill }) => {
    const begun = await ask("a", 'begin --participants ["bank","shop"]', "begun");
    const { transaction } = JSON.parse(begun);
    await ask("a", `prepared --transaction ${transaction} --participant bank`, "undecided");
    await restartAll();
    await ask("a", "transfer-leadership --to a", "leader");
    await ask("a", `prepared --transaction ${transaction} --participant shop`, "committed");
    await kill("a");
    await ask("b", `outcome --transaction ${transaction}`, "committed");
  },
  "leader-follower --mode majority": async ({ ask, kill }) => {
    await ask("c", "put --key k --value blue", "blue");
    await Promise.all([kill("a"), kill("b")]);
    await ask("c", "get --key k --read-concern majority", "blue");
  },
  "gossip --anti-entropy pull --rumour 0": replicationScenario,
  "multi-leader": replicationScenario,
  "sloppy-quorum --patience 20000,20000": replicationScenario,
  "paxos-commit --patience 30000,30000": commitScenario,
  "three-phase-commit --patience 30000,30000 --silence 30000,30000": commitScenario,
  "bully-election": electionScenario("leader"),
  "ring-election": electionScenario("elect"),
  "byzantine-broadcast": async ({ ask, askUntil, restartAll }) => {
    await ask("a", "broadcast --name n --value blue", "delivered");
    await restartAll();
    await askUntil("c", "read --sender a --name n", "blue");
  },
  "failure-detector": async ({ askUntil, kill }) => {
    await kill("a");
    await askUntil("c", "suspects", '["a"]');
  },
  "gossip-membership": async ({ askUntil, kill }) => {
    await kill("a");
    await askUntil("c", "members", "dead");
  },
};

test.each(sampleEvenly(Object.entries(scenarios), 3))(
  "quorate run %s serves requests after nodes are killed",
  async (command, scenario) => {
    const [protocol, ...flags] = command.split(" ");
    const { nodes, addresses, start } = await startCliCluster(NAMES, protocol, ...flags);
    const askArguments = (at: Name, line: string) => [
      "ask",
      protocol,
      ...line.split(" "),
      "--at",
      formatAddress(addresses[at]),
      "--timeout",
      "60",
    ];
    const runAsk = (at: Name, line: string) => runCommand(...askArguments(at, line));
    await scenario({
      ask: async (at, line, text) => {
        const [status, output] = await runAsk(at, line);
        expect([status, output]).toEqual([0, expect.stringContaining(text)]);
        return output;
      },
      askUntil: async (at, line, text) =>
        await expect
          .poll(() => runAsk(at, line), { timeout: 60_000, interval: 250 })
          .toEqual([0, expect.stringContaining(text)]),
      askAll: (line, text) =>
        Promise.all(
          NAMES.map((at) =>
            spawnQuorate(...askArguments(at, line)).waitFor(
              ({ stdout }) => stdout.includes(text) || undefined,
            ),
          ),
        ),
      kill: (node) => kill(nodes[node]),
      restartAll: async () => {
        await Promise.all(NAMES.map((node) => kill(nodes[node])));
        await Promise.all(NAMES.map(start));
      },
    });

    // No scenario leaves c down, so it must report its status.
    expect(await runCommand("status", "--at", formatAddress(addresses.c))).toEqual([
      0,
      expect.stringMatching(/role +\w/),
    ]);
  },
);
