// The machines on which an operator slips, and a record of what their nodes said and answered.
//
// Unlike a `Site`, they can run two nodes of one name, and a node may fail to start. A host is a
// letter, and a string names several. A capital is a second machine with the same node name, such
// as one in staging: "abC" is a and b of production, and c of staging.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { backup, restore } from "../../../../impl/kit/backup.ts";
import type { Untyped } from "../../kit/machine/logs.ts";
import { eventually, sleep } from "../../services/cluster/virtual-clock.ts";
import type { NodeFlags } from "../service.ts";
import type { World } from "../site.ts";
import type { SlipService } from "./services.ts";

export interface Launch extends Partial<Omit<NodeFlags, "id" | "peers">> {
  /** The hosts that the node lists. Default: those with which the cluster was set up. */
  readonly peers?: string;
  /** Names another folder on the host than the node's own. It is empty until it is used. */
  readonly folder?: string;
}

/** A start that was refused, an error that stopped a node, a warning, or an alarm in its status. */
export interface Complaint {
  readonly host: string;
  readonly data: string;
  readonly text: string;
}

export interface Write {
  readonly host: string;
  readonly key: string;
}

/** Declares a node new, as `quorate run` demands. It then does not wait to meet all its peers. */
export const NEW: Launch = { initialise: true };

/** Long enough for a few elections. */
const USE_MS = 6_000;
const RETRY_MS = 400;

export const isStaging = (host: string): boolean => host !== host.toLowerCase();

export const addressOf = (host: string): string =>
  `${host.toLowerCase()}:${isStaging(host) ? 8000 : 7000}`;

const forEachHost = async (hosts: string, run: (host: string) => unknown): Promise<void> => {
  await Promise.all([...hosts].map(run));
};

/** Repeats a call until it gives a truthy answer. Returns undefined if the time runs out. */
const retry = async <T>(timeoutMs: number, call: () => Promise<T>): Promise<T | undefined> => {
  const deadline = performance.now() + timeoutMs;
  const repeat = async () => {
    for (; performance.now() < deadline; await sleep(RETRY_MS)) {
      const answer = await call().catch(() => undefined);
      if (answer) return answer;
    }
    return undefined;
  };
  return Promise.race([repeat(), sleep(timeoutMs).then(() => undefined)]);
};

export class Hosts {
  /** The running nodes, by host. */
  readonly nodes: Record<string, Untyped> = {};
  /** Options of every start. */
  defaults: Launch = {};
  /** The hosts that are listed under another address than that of `addressOf`. */
  readonly addresses: Record<string, string> = {};
  readonly acknowledged: Write[] = [];
  /** The writes that `use` expects every node of production to have. */
  expected: readonly Write[] = [];
  readonly wrongAnswers: string[] = [];
  readonly complaints: Complaint[] = [];
  /** Lines at the level `error`, including alarms that have ended since. */
  readonly loggedErrors: string[] = [];
  readonly #folders: Record<string, string> = {};
  readonly #world: Pick<World, "folder" | "note">;
  readonly #service: SlipService;
  #keys = 0;

  constructor(world: Pick<World, "folder" | "note">, service: SlipService) {
    this.#world = world;
    this.#service = service;
  }

  get running(): string {
    return Object.keys(this.nodes).sort().join("");
  }

  pathOf(host: string, folder = "own"): string {
    return join(this.#world.folder, `${isStaging(host) ? "staging-" : ""}${host}-${folder}`);
  }

  #getListedAddress(host: string): string {
    return this.addresses[host] ?? addressOf(host);
  }

  #buildFlags(host: string, launch: Launch): NodeFlags {
    const { peers = "abc", folder, ...others } = { ...this.defaults, ...launch };
    return {
      id: host.toLowerCase(),
      data: this.pathOf(host, folder),
      peers: Object.fromEntries(
        [...peers].map((peer) => [peer.toLowerCase(), this.#getListedAddress(peer)]),
      ),
      ...others,
    };
  }

  /** Starts or restarts nodes, all at once. */
  async start(hosts: string, launch: Launch = {}): Promise<void> {
    await this.stop(hosts);
    this.#world.note(`OPERATOR: start ${hosts} with ${JSON.stringify(launch, omitMachine)}`);
    await forEachHost(hosts, (host) => this.#startNode(host, this.#buildFlags(host, launch)));
  }

  async #startNode(host: string, flags: NodeFlags): Promise<void> {
    const note = (_: object, line: string) => this.#world.note(`${host}: ${line}`);
    const error = (fields: object, line: string) => {
      note(fields, line);
      this.loggedErrors.push(`${host}: ${line}`);
    };
    // The other warnings are about connections, which come and go.
    const warn = (fields: Record<string, unknown>, line: string) => {
      note(fields, line);
      if (fields.event === "machine") this.#complain(host, line);
    };
    this.#folders[host] = flags.data;
    try {
      const node = await this.#service.start({
        ...flags,
        logger: { info: note, warn, error },
      });
      this.nodes[host] = node;
      void node.ended.then((failure?: Error) => {
        if (failure) this.#complain(host, failure.message);
        if (this.nodes[host] === node) void this.stop(host);
      });
    } catch (failure) {
      this.#complain(host, String(failure));
    }
  }

  #complain(host: string, text: string): void {
    this.complaints.push({ host, data: this.#folders[host], text });
  }

  stop(hosts = this.running): Promise<void> {
    return forEachHost(hosts, (host) => {
      const node = this.nodes[host];
      delete this.nodes[host];
      return node?.close();
    });
  }

  /** Copies a node's folder at one instant, as a snapshot of its disk does. */
  copy(host: string, path: string): void {
    cpSync(this.pathOf(host), path, { recursive: true });
  }

  /** Restores the folder of a, which must be stopped, into each host's folder "restored". */
  async restore(hosts: string): Promise<void> {
    const protocol = this.#service.getProtocol?.();
    const file = join(this.#world.folder, "backup");
    await backup(protocol, { file, data: this.pathOf("a") });
    for (const host of hosts)
      await restore(protocol, { ...this.#buildFlags(host, { folder: "restored" }), file });
  }

  /** Repeats a command until it succeeds. */
  ask(via: string, command: string, fields: object): Promise<void> {
    this.#world.note(`OPERATOR: ${command} ${JSON.stringify(fields)} at ${via}`);
    return eventually(async () => {
      await this.nodes[via][command](fields);
    });
  }

  addMember(host: string): Promise<void> {
    return this.ask("a", "add-member", { id: host, address: this.#getListedAddress(host) });
  }

  /** Sends one `add-member`, which may fail. A refusal counts as a complaint. */
  async tryAddMember(host: string): Promise<void> {
    const result = this.nodes.a?.["add-member"]({ id: host, address: addressOf(host) }).then(
      () => undefined,
      (error: Untyped) => error.refusal ?? String(error),
    );
    const why = await Promise.race([result, sleep(USE_MS)]);
    if (why) this.#complain("a", why);
  }

  /** Sorts the writes that a node would store. Returns undefined if it does not answer. */
  async read(host: string, writes: readonly Write[], timeoutMs: number) {
    const service = this.#service;
    const stored = writes.filter((write) => service.stores?.(host, write.host) ?? true);
    const wanted = stored.map(({ key }) => key);
    const keys = await retry(timeoutMs, () => service.read(this.nodes[host], wanted));
    return (
      keys && {
        found: stored.filter(({ key }) => keys.includes(key)),
        missing: stored.filter(({ key }) => !keys.includes(key)),
      }
    );
  }

  async #write(host: string): Promise<boolean> {
    const key = `${host}${++this.#keys}`;
    const isWritten = await this.#service.write(this.nodes[host], key);
    if (isWritten) this.acknowledged.push({ host, key });
    return isWritten;
  }

  /** Reads and writes at each node, as clients would. Returns the hosts that did not do both. */
  async use(hosts = this.running, timeoutMs = USE_MS): Promise<string> {
    const silent: string[] = [];
    await forEachHost(hosts, async (host) => {
      const [read, isWritten] = await Promise.all([
        this.read(host, isStaging(host) ? [] : this.expected, timeoutMs),
        this.#service.lacksPeers?.(host, this.running) || retry(timeoutMs, () => this.#write(host)),
      ]);
      if (read?.missing.length) this.wrongAnswers.push(`${host} misses ${read.missing[0].key}`);
      if (!read || !isWritten) silent.push(host);
    });
    return silent.sort().join("");
  }

  /** Adds the current alarms to the complaints. */
  collectAlarms(): Promise<void> {
    return forEachHost(this.running, async (host) => {
      for (const text of (await this.nodes[host].status()).alarms ?? []) this.#complain(host, text);
    });
  }
}

const omitMachine = (key: string, value: unknown): unknown =>
  key === "machine" ? undefined : value;
