// Nodes as processes on loopback, with their logs in a temporary folder.
import { type ChildProcess, fork } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { NodeId } from "../../../impl/runtime/core.ts";
import type { Address } from "../../../impl/runtime/tcp/address.ts";
import { findFreeAddress } from "./free-address.ts";
import type { NodeProgram } from "./node-process.ts";

export interface ProcessCluster {
  readonly peers: Readonly<Record<NodeId, Address>>;
  /** Done when each listens or has ended. */
  start(nodes: readonly NodeId[]): Promise<unknown>;
  kill(nodes: readonly NodeId[]): Promise<unknown>;
  /** The last words of the first node that ended by itself. */
  failure(): string | undefined;
  close(): Promise<void>;
}

const EXTENSION = extname(import.meta.url);
const NODE_PROGRAM = join(fileURLToPath(import.meta.url), "..", `node-process${EXTENSION}`);
/** Run from its sources, the program itself needs the loader. */
const execArgv =
  EXTENSION === ".ts"
    ? ["--import", pathToFileURL(createRequire(import.meta.url).resolve("tsx")).href]
    : [];

/** Characters of a node's stderr that are kept. */
const MAX_STDERR_CHARS = 4_000;

export const createProcessCluster = async (
  program: NodeProgram,
  all: readonly NodeId[],
  config: object,
): Promise<ProcessCluster> => {
  const peers: Record<NodeId, Address> = {};
  for (const id of all)
    while (peers[id] === undefined) {
      const address = await findFreeAddress();
      if (Object.values(peers).every(({ port }) => port !== address.port)) peers[id] = address;
    }
  const home = mkdtempSync(join(tmpdir(), "quorate-conformance-"));
  const running = new Map<
    NodeId,
    { readonly child: ChildProcess; readonly ended: Promise<void> }
  >();
  let failure: string | undefined;

  const start = (id: NodeId): Promise<unknown> => {
    const order = JSON.stringify({ ...program, id, peers, config, data: join(home, id) });
    const child = fork(NODE_PROGRAM, [order], {
      execArgv,
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    });
    let said = "";
    const hear = (more: unknown): void => {
      said = `${said}${more}`.slice(-MAX_STDERR_CHARS);
    };
    child.on("error", hear).stderr?.on("data", hear);
    const ended = new Promise((resolve) => child.once("close", resolve)).then(() => {
      if (!child.killed || child.exitCode !== null) failure ??= `node ${id} ended:\n${said}`;
    });
    running.set(id, { child, ended });
    return Promise.race([ended, new Promise((resolve) => child.once("message", resolve))]);
  };
  const kill = (nodes: readonly NodeId[]): Promise<unknown> => {
    for (const id of nodes) running.get(id)?.child.kill("SIGKILL");
    return Promise.all(nodes.map((id) => running.get(id)?.ended));
  };
  const close = async (): Promise<void> => {
    await kill(all);
    rmSync(home, { recursive: true, force: true });
  };
  return {
    peers,
    start: (nodes) => Promise.all(nodes.map(start)),
    kill,
    failure: () => failure,
    close,
  };
};
