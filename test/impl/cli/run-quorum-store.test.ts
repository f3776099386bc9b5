import { expect, test } from "vitest";
import { runQuorumStore } from "../../../impl/cli/run-quorum-store.ts";

const singleNode = { id: "a", peers: "a=127.0.0.1:7001", data: "nowhere" };

test.each([
  [{ maxValue: 5_000_001 }, "--max-value: 5000001 is too long; at most 5000000 is allowed"],
  [{ limits: '{"value":5000001}' }, "--limits: 5000001 is too long; at most 5000000 is allowed"],
  [{ writeBack: "maybe" }, '--write-back: "maybe" is not allowed'],
  [
    { replace: true },
    "--replace: there is no other node to recover the data from; use --initialise to start empty",
  ],
] as const)("runQuorumStore rejects %j before starting a node", async (flags, message) => {
  await expect(runQuorumStore([], { ...singleNode, ...flags })).rejects.toThrow(message);
});
