import { Command } from "commander";
import { expect, test } from "vitest";
import { installKit } from "../../../impl/cli/kit-protocols.ts";
import { suggestClient } from "../../../impl/cli/suggest-client.ts";
import { runCli } from "../../checker/cli/run-cli.ts";

/** Returns the subcommands of `quorate ask`. Only the one that is called has its requests. */
const listServices = async (called: string): Promise<readonly Command[]> => {
  const host = { running: new Command(), asking: new Command(), loadModule: async () => ({}) };
  await installKit(host, ["ask", called], () => undefined);
  return host.asking.commands;
};

test("every option of quorate ask has a description besides its default", async () => {
  const options: [usage: string, description: string][] = [];
  for (const name of (await listServices("")).map((service) => service.name())) {
    const service = (await listServices(name)).find((other) => other.name() === name);
    for (const request of service?.commands ?? [])
      for (const { long, description } of request.options)
        options.push([`${name} ${request.name()} ${long}`, description]);
  }
  expect(options.map(([usage]) => usage)).toContain("raft run --wide-times");
  expect(options.filter(([, description]) => /^(\(default: .*\))?$/.test(description))).toEqual([]);
});

test.each([
  ["ask paxos propse --help", "propose"],
  ["ask paxso propose --help", "paxos"],
  ["kv pt -h", "put"],
  ["chekc --help", "check"],
])("quorate %s fails, and suggests %s", async (line, meant) => {
  const { status, stdout, stderr } = await runCli(".", ...line.split(" "));
  expect([status, stdout]).toEqual([2, ""]);
  expect(stderr).toMatch(new RegExp(`^error: unknown command .*\\n\\(Did you mean.* ${meant}`));
});

test.each(["ask paxos propose --help", "ask paxos --help", "ask --help paxos", "help ask", "help"])(
  "quorate %s prints help",
  async (line) => {
    const { status, stdout } = await runCli(".", ...line.split(" "));
    expect([status, stdout]).toEqual([0, expect.stringMatching(/^Usage: quorate /)]);
  },
);

test.each(["ask two-phase-commit", "ask two-phase-commit transfer --help"])(
  "quorate %s fails, and names quorate transfer",
  async (line) => {
    const { status, stderr } = await runCli(".", ...line.split(" "));
    expect([status, stderr]).toEqual([2, expect.stringContaining("`quorate transfer`")]);
  },
);

test.each([
  ["two-phase-commit", "transfer"],
  ["quorum-store", "put"],
  ["zab-key-value", "kv"],
  ["leader-follower-key-value", "ask leader-follower"],
  ["raft-lock-service", "ask lock-service"],
  ["multi-paxos-seats", "ask multi-paxos --machine FILE"],
  ["paxos-commit", "ask paxos-commit"],
])("a client that a node of %s refuses is sent to quorate %s", (protocol, command) => {
  const refusal = `protocol "gossip" does not match protocol "${protocol}"; check the address`;
  expect(suggestClient(refusal)).toContain(`use \`quorate ${command}\``);
});
