// Operates a cluster of real nodes in virtual time, through the functions that a program would call.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { backup, restore } from "../../../../impl/kit/backup.ts";
import { connect } from "../../../../impl/kit/client.ts";
import { start } from "../../../../impl/kit/start.ts";
import { type LogName, logs, type Untyped } from "../../kit/machine/logs.ts";
import { runInVirtualTime } from "./virtual-clock.ts";
import { linkFaults, resetNetwork } from "./virtual-network.ts";

export const TIMEOUT_MS = 30_000;
const SHOWN_LOG_LINES = 200;

const timing = { election: [600, 1_200], heartbeat: [200, 200] };
/** Few entries are kept, so that a node that was down needs a snapshot. */
const CONFIGS: Record<LogName, object> = {
  raft: { ...timing, keep: 4 },
  multiPaxos: { ...timing, keep: 4 },
  zab: { ...timing, keep: 4 },
  primaryBackup: { ...timing, watch: [300, 300] },
  leaderFollower: { mode: "majority", heartbeat: timing.heartbeat, keep: 4 },
};

export const addressOf = (id: string): string => `${id}:7000`;
const toPeers = (ids: readonly string[]) =>
  Object.fromEntries(ids.map((id) => [id, addressOf(id)]));

const protocols = new Map<object, Record<string, Untyped>>();

/** What a node is started with, each time. */
interface Installation {
  machine: object;
  readonly options: { id: string; data: string; peers: Record<string, string>; join: boolean };
}

export class Cluster {
  readonly log: LogName;
  readonly folder = mkdtempSync(join(existsSync("/dev/shm") ? "/dev/shm" : tmpdir(), "quorate-"));
  readonly installed: Record<string, Installation> = {};
  /** The running nodes. */
  readonly nodes: Record<string, Untyped> = {};
  /** The nodes whose `whileLeader` job is running. */
  readonly jobs = new Set<string>();
  /** The errors with which nodes have stopped by themselves. */
  readonly failures: string[] = [];
  readonly lines: string[] = [];
  /** Further options of `start`, for the nodes that start from now on. */
  options: { maxSessions?: number | undefined; config?: object; initialise?: undefined } = {};
  #paths = 0;

  constructor(log: LogName) {
    this.log = log;
  }

  note(line: string): void {
    this.lines.push(`${(performance.now() / 1_000).toFixed(3)} ${line}`);
  }

  #getProtocol(machine: object): Untyped {
    const byLog = protocols.get(machine) ?? {};
    protocols.set(machine, byLog);
    return (byLog[this.log] ??= (logs[this.log] as Untyped)(machine));
  }

  #createPath(): string {
    return join(this.folder, String(++this.#paths));
  }

  /** Gives a node an empty folder. If it is not among `members`, it will wait to be added. */
  install(id: string, members: readonly string[], machine: object): void {
    const peers = toPeers([...members, id]);
    const options = { id, data: this.#createPath(), peers, join: !members.includes(id) };
    this.installed[id] = { machine, options };
  }

  async create(ids: readonly string[], machine: object): Promise<void> {
    for (const id of ids) this.install(id, ids, machine);
    await Promise.all(ids.map((id) => this.start(id)));
  }

  /** Starts or restarts a node, optionally with other code. */
  async start(id: string, machine = this.installed[id].machine): Promise<void> {
    await this.stop(id);
    this.installed[id].machine = machine;
    const { options } = this.installed[id];
    const node: Untyped = await start(this.#getProtocol(machine), {
      ...options,
      // Many tests begin without some founder, which a node waits for unless it is declared new.
      initialise: !existsSync(options.data),
      config: CONFIGS[this.log] as never,
      timeoutMs: TIMEOUT_MS,
      ...(this.options as object),
      log: (line) => this.note(`${id}: ${line}`),
    });
    this.nodes[id] = node;
    void node.node.ended.then((error?: Error) => {
      if (error) this.failures.push(`${id} stopped by itself: ${error.stack}`);
    });
    void node.whileLeader(async (signal: AbortSignal) => {
      this.jobs.add(id);
      await once(signal, "abort");
      this.jobs.delete(id);
    });
  }

  async stop(id: string): Promise<void> {
    const node = this.nodes[id];
    delete this.nodes[id];
    await node?.close();
  }

  async stopAll(): Promise<void> {
    await Promise.all(Object.keys(this.nodes).map((id) => this.stop(id)));
  }

  /** Stops a node without letting it hand over or say goodbye. */
  async crash(id: string): Promise<void> {
    linkFaults.set(id, "cut");
    await this.stop(id);
    linkFaults.delete(id);
  }

  /** Starts a node on an empty folder, and adds it through node `via`. */
  async add(
    id: string,
    via: string,
    { learner = false, machine = this.installed[via].machine } = {},
  ) {
    const { members } = await this.nodes[via].members();
    await this.stop(id);
    this.install(
      id,
      members.map((member: Untyped) => member.id),
      machine,
    );
    await this.start(id);
    return this.nodes[via]["add-member"]({ id, address: addressOf(id), learner });
  }

  connect(ids: readonly string[], machine: object, timeoutMs = TIMEOUT_MS): Untyped {
    return connect(this.#getProtocol(machine), { at: ids.map(addressOf), timeoutMs });
  }

  /** Backs up the cluster through a running node, or the folder of a stopped one. */
  async backUp(id: string, at = Object.keys(this.nodes)): Promise<string> {
    const { machine, options } = this.installed[id];
    const file = this.#createPath();
    const source = id in this.nodes ? { at: at.map(addressOf) } : { data: options.data };
    await backup(this.#getProtocol(machine), { file, ...source, timeoutMs: TIMEOUT_MS });
    return file;
  }

  async restore(ids: readonly string[], machine: object, file: string | string[]): Promise<void> {
    for (const id of ids) {
      this.install(id, ids, machine);
      await restore(this.#getProtocol(machine), { ...this.installed[id].options, file });
    }
    await Promise.all(ids.map((id) => this.start(id)));
  }

  /** The protocol's state in a node's memory. */
  stateOf(id: string): Untyped {
    return this.nodes[id].node.state.state;
  }
}

/** Runs `body` in virtual time. It fails, with the end of the nodes' log, if a node stops by itself. */
export const withCluster = (
  log: LogName,
  body: (cluster: Cluster) => Promise<void>,
  seed = 1,
): Promise<void> =>
  runInVirtualTime(seed, async () => {
    resetNetwork();
    const cluster = new Cluster(log);
    try {
      await body(cluster);
      assert.deepEqual(cluster.failures, []);
    } catch (cause) {
      const lines = [...cluster.failures, cause, ...cluster.lines.slice(-SHOWN_LOG_LINES)];
      throw new Error(lines.join("\n"), { cause });
    } finally {
      await cluster.stopAll();
      rmSync(cluster.folder, { recursive: true });
    }
  });
