import { expect, onTestFinished, test } from "vitest";
import { casPaxos } from "../../../impl/consensus/cas-paxos/cas-paxos.ts";
import { buildNodeOptions, resolveStartOptions } from "../../../impl/kit/start.ts";
import { startNode } from "../../../impl/runtime/server/start-node.ts";
import { lockDirectory } from "../../../impl/runtime/wal/lock.ts";
import { realFiles } from "../../../impl/runtime/wal/real-files.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

test('a CASPaxos node answers "unknown" while its disk is stalled', async () => {
  let stall = Promise.resolve();
  const open: typeof realFiles.open = async (path, how) => {
    const file = await realFiles.open(path, how);
    return { ...file, sync: () => stall.then(file.sync) };
  };
  const options = buildNodeOptions(casPaxos, {
    ...resolveStartOptions({ data: temporaryFolder() }),
    config: { retry: [1, 1] },
  });
  const node = await startNode(options, { files: { ...realFiles, open }, lock: lockDirectory });
  onTestFinished(node.stop);
  stall = new Promise((resume) => onTestFinished(() => resume()));
  expect(await node.request({ type: "put", key: "k", value: "x" }, 30_000)).toEqual({
    type: "unknown",
  });
});
