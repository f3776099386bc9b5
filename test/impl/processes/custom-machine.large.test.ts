// A state machine given as --machine, on three processes that are killed with kill -9 in turn.
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { formatAddress } from "../../../impl/runtime/tcp/address.ts";
import { sampleEvenly } from "../../support/sample-evenly.ts";
import { kill } from "./processes.ts";
import { runCommand, startCliCluster } from "./quorate-run.ts";

const NAMES = ["a", "b", "c"] as const;
const machine = [
  "--machine",
  resolve(import.meta.dirname, "../../../impl/transactions/lock-service/lock-service.ts"),
];

test.for(sampleEvenly(["zab", "primary-backup"], 1))(
  "%s keeps a lock that was granted, whichever node is killed",
  async (protocol) => {
    const { nodes, addresses, start } = await startCliCluster(NAMES, protocol, ...machine);
    const at = ["--at", Object.values(addresses).map(formatAddress).join()];
    const ask = (...args: string[]) =>
      runCommand("ask", protocol, ...machine, ...args, ...at, "--timeout", "120");
    for (const name of NAMES) {
      expect(await ask("acquire", "--name", name)).toEqual([0, expect.stringContaining("granted")]);
      await kill(nodes[name]);
      for (const held of NAMES.slice(0, NAMES.indexOf(name) + 1))
        expect(await ask("holder", "--name", held)).toEqual([0, expect.stringContaining("held")]);
      await start(name);
    }
    expect(await runCommand("status", ...at)).toEqual([
      0,
      expect.stringMatching(/role +(leader|primary)/),
    ]);
  },
);
