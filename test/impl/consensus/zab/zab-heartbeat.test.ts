// A Zab node must log an epoch before it announces it, or it could begin it again after a crash.
import { expect, test } from "vitest";
import { zab } from "../../../../impl/consensus/zab/zab.ts";
import { resolveConfig } from "../../../../impl/kit/config.ts";
import { createPureCore } from "../../../../impl/kit/create-core.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { NodeDriver } from "../../kit/node-driver.ts";

const protocol = zab(keyValue);
const typeOf = ({ type }: { readonly type: string }) => type;

test("a heartbeat that is left over from an earlier epoch waits until the new one is on disk", () => {
  const node = new NodeDriver(
    createPureCore(protocol),
    { record: typeOf, message: typeOf, result: typeOf },
    resolveConfig(protocol, { nodes: ["a", "b", "c"] }),
    "a",
    { lsn: 0, records: [] },
  );
  node.fireTimer({ type: "election" });
  expect(node.receive("b", { type: "Vote" })).toContain("append 1: AcceptedEpoch");
  expect(node.fireTimer({ type: "heartbeat" })).toContain("b after 1: NewEpoch");
});
