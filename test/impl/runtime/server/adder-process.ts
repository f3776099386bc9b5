// Runs an adder node: `adder-process.ts NODE FOLDER PORT new|old [hangs|fails]`. It sends its
// address to the parent process, and receives its peer's address from it.
import { runNode } from "../../../../impl/runtime/server/run-node.ts";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import type { Files } from "../../../../impl/runtime/wal/files.ts";
import { lockDirectory } from "../../../../impl/runtime/wal/lock.ts";
import { realFiles } from "../../../../impl/runtime/wal/real-files.ts";
import { type Adder, adder, isCommand, isMessage } from "./adder.ts";

const [self, data, port, logAge, disk] = process.argv.slice(2);
const host = "127.0.0.1";
const nowhere = { host, port: 9 };

/** Once a request has arrived, every sync fails or hangs. */
let isDiskFaulty = false;
const files: Files = {
  ...realFiles,
  open: async (path, how) => {
    const file = await realFiles.open(path, how);
    const faultySync = () =>
      disk === "fails"
        ? Promise.reject(new Error("EIO: i/o error, fdatasync"))
        : new Promise<void>(() => undefined);
    return {
      write: file.write,
      truncate: file.truncate,
      close: file.close,
      sync: () => (isDiskFaulty ? faultySync() : file.sync()),
    };
  },
};

process.exitCode = await runNode<Adder>(
  {
    core: adder,
    config: { peer: self === "a" ? "b" : "a" },
    cluster: "two",
    self,
    data,
    isMessage,
    isCommand,
    peers: { a: nowhere, b: nowhere },
    listen: { host, port: Number(port) },
    initialise: logAge === "new",
    limits: { beatMs: 50, backoffMs: [5, 50], lingerMs: 200 },
    onEvent: (event) => {
      if (disk && event.kind === "step" && event.input?.kind === "request") isDiskFaulty = true;
    },
  },
  (node) => {
    process.on("message", ({ peer, address }: { peer: string; address: Address }) =>
      node.moved(peer, address),
    );
    process.on("disconnect", () => void node.stop());
    process.send?.({ address: node.address });
  },
  disk ? { files, lock: lockDirectory } : undefined,
);
if (process.connected) process.disconnect();
