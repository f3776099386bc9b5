// Gives a cluster of three nodes a long history, while its live data stays the same. The ageing test
// does so in virtual time, and `npm run bench` in real time, with any build of the package.
import assert from "node:assert/strict";
import { join } from "node:path";
import type { Untyped } from "../../kit/machine/logs.ts";

/** The exports of `quorate/kit`, `quorate/raft`, `quorate/lock-service` and `quorate/database`. */
export type Api = Record<"kit" | "raft" | "locks" | "database", Untyped>;

/** The number of live entries. It is also the most writes that are in flight. */
export const LIVE_ENTRIES = 8;
const PADDING = "x".repeat(300);

/** A service, as a program uses it. `slot` names one of the live entries, and `n` is ever new. */
interface Subject {
  start(options: object): Promise<Untyped>;
  connect(options: object): Untyped;
  addMember(client: Untyped, id: string, address: string): Promise<unknown>;
  removeMember(client: Untyped, id: string): Promise<unknown>;
  write(client: Untyped, slot: number, options?: object): Promise<unknown>;
  /** Makes an entry that expires or is deleted. */
  expire(client: Untyped, slot: number, n: number): Promise<unknown>;
  watch?(client: Untyped, prefix: string, signal: AbortSignal): Promise<unknown>;
}

const expectType = async (type: string, request: Promise<Untyped>): Promise<Untyped> => {
  const result = await request;
  assert.equal(result.type, type);
  return result;
};

const onRaft = ({ raft }: Api, machine: object) => {
  const protocol = raft.raft(machine);
  return {
    start: (options: object) => raft.start(protocol, options),
    connect: (options: object) => raft.connect(protocol, options),
    addMember: (client: Untyped, id: string, address: string) =>
      expectType("members", client["add-member"]({ id, address })),
    removeMember: (client: Untyped, id: string) =>
      expectType("members", client["remove-member"]({ id })),
  };
};

const createNotes = ({ kit: { replicated, dictionary, z } }: Api) =>
  replicated({
    name: "notes",
    commands: { set: { name: z.string(), text: z.string().nullable() } },
    results: { done: {} },
    initial: () => ({ notes: dictionary() }),
    apply: {
      set: ({ notes }: Untyped, { name, text }: Untyped) => {
        if (text === null) delete notes[name];
        else notes[name] = text;
        return { type: "done" };
      },
    },
  });

export const subjects = {
  store: (api: Api): Subject => ({
    ...onRaft(api, api.raft.keyValue),
    write: (client, slot, options) =>
      expectType("value", client.put({ key: `live/${slot}`, value: PADDING }, options)),
    expire: (client, _, n) =>
      expectType("value", client.put({ key: `brief/${n}`, value: PADDING, ttl: 1 })),
    watch: (client, prefix, signal) => client.watch({ prefix, signal }).next(),
  }),
  machine: (api: Api): Subject => ({
    ...onRaft(api, createNotes(api)),
    write: (client, slot, options) =>
      expectType("done", client.set({ name: `live/${slot}`, text: PADDING }, options)),
    expire: async (client, _, n) => {
      for (const text of [PADDING, null])
        await expectType("done", client.set({ name: `brief/${n}`, text }));
    },
  }),
  locks: (api: Api): Subject => ({
    ...onRaft(api, api.locks.lockService),
    write: async (client, slot, options) => {
      const name = `${PADDING}/${slot}`;
      const { token } = await expectType("granted", client.acquire({ name }, options));
      await expectType("free", client.release({ name, token }, options));
    },
    // A lease ends when another client takes the lock over.
    expire: async (client, _, n) => {
      const lock = { name: `${PADDING}/brief/${n}`, milliseconds: 1 };
      const { token: waited } = await expectType("granted", client.acquire(lock));
      const { token } = await expectType("granted", client.acquire({ ...lock, waited }));
      await expectType("free", client.release({ name: lock.name, token }));
    },
  }),
  database: ({ database }: Api): Subject => ({
    start: ({ config, ...options }: Untyped) =>
      database.startDatabase({ ...options, ...config, shards: 2 }),
    connect: database.connectDatabase,
    addMember: (client, id, address) => client.addMember(id, address),
    removeMember: (client, id) => client.removeMember(id),
    // These keys are in different shards.
    write: (client, slot) =>
      client.transaction(async (tx: Untyped) => {
        for (const key of [`a/${slot}`, `z/${slot}`]) await tx.put(key, PADDING);
      }),
    expire: async (client, _, n) => {
      await client.transaction(async (tx: Untyped) => tx.put(`brief/${n}`, PADDING));
      await client.transaction(async (tx: Untyped) => tx.delete(`brief/${n}`));
    },
  }),
};

export type SubjectName = keyof typeof subjects;

const HISTORIES = [
  "writes",
  "keys",
  "clients",
  "expired",
  "watchers",
  "restarts",
  "members",
] as const;
/** A kind of history: past writes, idempotency keys, clients and so on. */
export type History = (typeof HISTORIES)[number];

/** Only the store has watchers, and the database's transactions take no idempotency keys. */
export const ageingCases: readonly (readonly [SubjectName, History])[] = (
  Object.keys(subjects) as SubjectName[]
).flatMap((subject) =>
  HISTORIES.filter((history) => history !== "watchers" || subject === "store")
    .filter((history) => history !== "keys" || subject !== "database")
    .map((history) => [subject, history] as const),
);

export interface Environment {
  readonly folder: string;
  /** Further options of each node. */
  readonly options: object;
  findAddress(id: string): string | Promise<string>;
}

export const FIRST_NODES: readonly string[] = ["a", "b", "c"];

export class AgeingCluster {
  readonly #subject: Subject;
  readonly #environment: Environment;
  readonly #peers: Record<string, string> = {};
  readonly #nodes = new Map<string, Untyped>();
  readonly #watchers = new AbortController();
  #client: Untyped;
  #count = 0;

  constructor(subject: Subject, environment: Environment) {
    this.#subject = subject;
    this.#environment = environment;
  }

  async start(): Promise<void> {
    for (const id of FIRST_NODES) this.#peers[id] = await this.#environment.findAddress(id);
    await Promise.all(FIRST_NODES.map((id) => this.#startNode(id)));
    this.#client = this.#connect();
    for (let slot = 0; slot < LIVE_ENTRIES; slot++) await this.write(slot);
  }

  async close(): Promise<void> {
    this.#watchers.abort();
    await this.#client?.close();
    await Promise.all([...this.#nodes.values()].map((node) => node.close()));
  }

  write(slot = 0): Promise<unknown> {
    return this.#subject.write(this.#client, slot);
  }

  /** Adds `count` events of one kind to the history. */
  async age(history: History, count: number): Promise<void> {
    const lanes = history === "restarts" || history === "members" ? 1 : LIVE_ENTRIES;
    let remaining = count;
    const runLane = async (_: unknown, slot: number) => {
      while (remaining-- > 0) await this.#events[history](slot, this.#count++);
    };
    await Promise.all(Array.from({ length: lanes }, runLane));
  }

  readonly #events: Record<History, (slot: number, n: number) => unknown> = {
    writes: (slot) => this.write(slot),
    keys: (slot, n) => this.#subject.write(this.#client, slot, { idempotencyKey: `key ${n}` }),
    clients: async (slot) => {
      const client = this.#connect();
      await this.#subject.write(client, slot);
      await client.close();
    },
    expired: (slot, n) => this.#subject.expire(this.#client, slot, n),
    watchers: (_, n) => {
      const { signal } = this.#watchers;
      this.#subject.watch?.(this.#client, `other/${n}/`, signal).catch((error) => {
        if (!signal.aborted) throw error;
      });
    },
    restarts: async () => {
      await this.#nodes.get("c").close();
      await this.#startNode("c");
      // Each start makes the node a new client.
      await this.#subject.write(this.#nodes.get("c"), 0);
    },
    members: async (_, n) => {
      const id = `past${n}`;
      const address = await this.#environment.findAddress(id);
      await this.#startNode(id, { peers: { ...this.#peers, [id]: address }, join: true });
      await this.#subject.addMember(this.#client, id, address);
      await this.#subject.removeMember(this.#client, id);
      await this.#nodes.get(id).close();
      this.#nodes.delete(id);
    },
  };

  #connect(): Untyped {
    return this.#subject.connect({ at: Object.values(this.#peers), timeoutMs: 60_000 });
  }

  async #startNode(id: string, more: object = {}): Promise<void> {
    const { folder, options } = this.#environment;
    const placement = { id, peers: this.#peers, data: join(folder, id), timeoutMs: 60_000 };
    this.#nodes.set(id, await this.#subject.start({ ...placement, ...options, ...more }));
  }
}
