// Starts adder nodes as child processes, which are killed when the test ends.
import { type ChildProcess, spawn } from "node:child_process";
import { onTestFinished } from "vitest";
import type { Address } from "../../../../impl/runtime/tcp/address.ts";
import { built } from "../../../build.setup.ts";

export interface NodeProcess {
  readonly child: ChildProcess;
  /** Rejects if the process ends before it runs a node. */
  readonly address: Promise<Address>;
  readonly ended: Promise<{
    readonly status: number | null;
    readonly signal: NodeJS.Signals | null;
  }>;
  stderr(): string;
  setPeerAddress(peer: string, address: Address): void;
}

const program = built("test/impl/runtime/server/adder-process.ts");

export const startProcess = (
  self: string,
  data: string,
  port: number,
  ...args: string[]
): NodeProcess => {
  const child = spawn(process.execPath, [program, self, data, String(port), ...args], {
    stdio: ["ignore", "ignore", "pipe", "ipc"],
  });
  let stderr = "";
  child.stderr?.on("data", (chunk) => {
    stderr += chunk;
  });
  const ended: NodeProcess["ended"] = new Promise((resolve) =>
    child.on("close", (status, signal) => resolve({ status, signal })),
  );
  const address = new Promise<Address>((resolve, reject) => {
    child.once("message", (message: { address: Address }) => resolve(message.address));
    void ended.then(() => reject(new Error(`node ${self} ended before it ran: ${stderr}`)));
  });
  address.catch(() => undefined);
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  return {
    child,
    address,
    ended,
    stderr: () => stderr,
    setPeerAddress: (peer, to) => {
      if (child.connected) child.send({ peer, address: to });
    },
  };
};
