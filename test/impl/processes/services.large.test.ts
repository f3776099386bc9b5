// The smaller services as an operator runs them: three processes, `quorate ask`, kill -9, and `quorate status`.
import { expect, test } from "vitest";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { kill } from "./processes.ts";
import { operated, quorate, said } from "./quorate-run.ts";

const NAMES = ["a", "b", "c"] as const;
type Name = (typeof NAMES)[number];

interface Service {
  /** The answer must contain the text. */
  ask(at: Name, line: string, answer: string): Promise<void>;
  /** Asks until it does. */
  atLast(at: Name, line: string, answer: string): Promise<void>;
  /** Asks all nodes at the same time. */
  together(line: string, answer: string): Promise<unknown>;
  kill(node: Name): Promise<unknown>;
  /** Kills all nodes, and starts them again. */
  blackOut(): Promise<void>;
}

const commit = async ({ together, ask, blackOut }: Service): Promise<void> => {
  await together("prepare --transaction t", "committed");
  await blackOut();
  await ask("b", "abort --transaction t", "committed");
};

const spreads = async ({ ask, atLast, blackOut }: Service): Promise<void> => {
  await ask("a", "put --key k --value blue", "");
  await blackOut();
  await atLast("c", "get --key k", "blue");
};

const elects =
  (line: string) =>
  async ({ atLast, blackOut }: Service): Promise<void> => {
    await atLast("a", line, '"c"');
    await blackOut();
    await atLast("b", line, '"c"');
  };

const stories: Readonly<Record<string, (service: Service) => Promise<void>>> = {
  paxos: async ({ ask, blackOut, kill }) => {
    await ask("a", "propose --name n --value blue", "blue");
    await blackOut();
    await kill("a");
    await ask("b", "propose --name n --value red", "blue");
  },
  "lamport-mutex --patience 200,200": async ({ ask, atLast, blackOut }) => {
    await atLast("a", "acquire --owner x", "granted");
    await blackOut();
    await ask("b", "acquire --owner y", "waiting");
    await ask("a", "release --owner x", "released");
    await atLast("b", "acquire --owner y", "granted");
  },
  "deadlock-detection --patience 200,200": async ({ ask, atLast, blackOut }) => {
    await ask("a", "lock --transaction t1 --key x", "granted");
    await ask("b", "lock --transaction t2 --key y", "granted");
    await ask("b", "lock --transaction t1 --key y", "waiting");
    await blackOut();
    await atLast("a", "lock --transaction t2 --key x", "victim");
    await ask("b", "release --transaction t2", "released");
    await ask("b", "lock --transaction t1 --key y", "granted");
  },
  "hash-partitioning": async ({ ask, blackOut, kill }) => {
    for (const key of "uvwxyz") await ask("a", `put --key ${key} --sort 1 --value blue`, "written");
    await ask("a", "move --first 0 --last 255 --to c", "arrived");
    await blackOut();
    await Promise.all([kill("a"), kill("b")]);
    for (const key of "uvwxyz") await ask("c", `list --key ${key}`, "blue");
  },
  "commit-coordinator": async ({ ask, blackOut, kill }) => {
    await ask("a", 'begin --participants ["bank","shop"]', '"transaction":1');
    await ask("a", "prepared --transaction 1 --participant bank", "undecided");
    await blackOut();
    await ask("a", "transfer-leadership --to a", "leader");
    await ask("a", "prepared --transaction 1 --participant shop", "committed");
    await kill("a");
    await ask("b", "outcome --transaction 1", "committed");
  },
  "leader-follower --mode majority": async ({ ask, kill }) => {
    await ask("c", "put --key k --value blue", "blue");
    await Promise.all([kill("a"), kill("b")]);
    await ask("c", "get --key k --read-concern majority", "blue");
  },
  "gossip --anti-entropy pull --rumour 0": spreads,
  "multi-leader": spreads,
  "sloppy-quorum --patience 20000,20000": spreads,
  "paxos-commit --patience 30000,30000": commit,
  "three-phase-commit --patience 30000,30000 --silence 30000,30000": commit,
  "bully-election": elects("leader"),
  "ring-election": elects("elect"),
  "byzantine-broadcast": async ({ ask, atLast, blackOut }) => {
    await ask("a", "broadcast --name n --value blue", "delivered");
    await blackOut();
    await atLast("c", "read --sender a --name n", "blue");
  },
  "failure-detector": async ({ atLast, kill }) => {
    await kill("a");
    await atLast("c", "suspects", '["a"]');
  },
  "gossip-membership": async ({ atLast, kill }) => {
    await kill("a");
    await atLast("c", "members", "dead");
  },
};

test.each(Object.entries(stories))("%s", async (command, story) => {
  const [protocol, ...flags] = command.split(" ");
  const { nodes, addresses, start } = await operated(NAMES, protocol, ...flags);
  const call = (at: Name, line: string) => [
    "ask",
    protocol,
    ...line.split(" "),
    "--at",
    formatAddress(addresses[at]),
    "--timeout",
    "60",
  ];
  const answer = (at: Name, line: string) => said(...call(at, line));
  await story({
    ask: async (at, line, text) =>
      expect(await answer(at, line)).toEqual([0, expect.stringContaining(text)]),
    atLast: async (at, line, text) =>
      await expect
        .poll(() => answer(at, line), { timeout: 60_000, interval: 250 })
        .toEqual([0, expect.stringContaining(text)]),
    together: (line, text) =>
      Promise.all(
        NAMES.map((at) =>
          quorate(...call(at, line)).says(({ stdout }) => stdout.includes(text) || undefined),
        ),
      ),
    kill: (node) => kill(nodes[node]),
    blackOut: async () => {
      await Promise.all(NAMES.map((node) => kill(nodes[node])));
      await Promise.all(NAMES.map(start));
    },
  });
  expect(await said("status", "--at", formatAddress(addresses.c))).toEqual([
    0,
    expect.stringMatching(/role +\w/),
  ]);
});
