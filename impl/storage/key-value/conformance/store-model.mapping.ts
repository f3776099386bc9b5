// A model of the key-value store's commands, for the conformance plans. It shares no code with the
// store, so that a bug in a command shows as a difference. Its state has the form in which the store
// is saved. It covers the commands that workload.mapping.ts draws, and throws on any other.
import type { MachineModel } from "../../../kit/conformance/reference-machine.mapping.ts";

interface StoredKey {
  readonly value: string;
  readonly version: number;
  readonly expires?: number;
}

interface State {
  held: Record<string, StoredKey>;
  /** Counts the changes. An expiry is not one. */
  version: number;
  /** The latest time of any write. */
  now?: number;
  /** The version at which keys last expired, and how many expired at that version. */
  expired?: [version: number, count: number];
}

/** The fields of all commands. Each has only some. */
interface Command {
  readonly key: string;
  readonly value: string | null;
  readonly expected: string | null;
  readonly ttl?: number;
  readonly now?: number;
  readonly rewind?: boolean;
  readonly prefix: string;
  readonly after: string;
  readonly most: number;
  readonly cursor?: unknown;
  readonly calls: readonly (readonly string[])[];
  readonly watched?: readonly (readonly [key: string, version: number])[];
}

/** A key that has expired is invisible, even before a write removes it. */
const isLive = (s: State, key: string, now = 0): boolean =>
  key in s.held && (s.held[key].expires ?? Infinity) > Math.max(s.now ?? 0, now);

const countExpiries = (s: State): number => (s.expired?.[0] === s.version ? s.expired[1] : 0);

const describeKey = (s: State, key: string, now?: number) =>
  isLive(s, key, now) ? s.held[key] : { value: null, version: 0 };

/** Every write first moves the time forward, and removes the keys that have expired. */
const passTime = (s: State, { now = 0, rewind }: Command): void => {
  if (now > (s.now ?? 0) || rewind) s.now = now;
  for (const key of Object.keys(s.held).filter((key) => !isLive(s, key))) {
    delete s.held[key];
    s.expired = [s.version, countExpiries(s) + 1];
  }
};

const change = (s: State, key: string, value: string | null, expires?: number) => {
  const version = ++s.version;
  if (value === null) delete s.held[key];
  else s.held[key] = { value, version, ...(expires !== undefined && { expires }) };
  return { type: "value", ...(s.held[key] ?? { value, version }) };
};

const write = (s: State, { key, value, ttl }: Command) =>
  change(s, key, value, ttl === undefined ? undefined : (s.now ?? 0) + ttl);

const callRedis = (s: State, [name, ...keys]: readonly string[]): unknown => {
  switch (name) {
    case "MGET":
      return keys.map((key) => s.held[key]?.value ?? null);
    case "EXISTS":
      return keys.filter((key) => key in s.held).length;
    case "DEL": {
      const existing = new Set(keys.filter((key) => key in s.held));
      for (const key of existing) change(s, key, null);
      return existing.size;
    }
    case "INCR": {
      const { value = "0", expires } = s.held[keys[0]] ?? {};
      if (!/^\d+$/.test(value)) return { error: "ERR value is not an integer or out of range" };
      change(s, keys[0], String(Number(value) + 1), expires);
      return Number(value) + 1;
    }
    default:
      throw new RangeError(`The model of the store does not have the Redis command ${name}.`);
  }
};

export const storeModel: MachineModel<State, Command> = {
  reads: ["get", "list", "read", "watch"],
  initial: () => ({ held: {}, version: 0 }),
  apply: {
    get: (s, { key, now }) => ({ type: "value", ...describeKey(s, key, now) }),
    put: (s, command) => {
      passTime(s, command);
      return write(s, command);
    },
    delete: (s, command) => {
      passTime(s, command);
      return change(s, command.key, null);
    },
    cas: (s, command) => {
      passTime(s, command);
      const current = describeKey(s, command.key);
      if (current.value !== command.expected) return { type: "different", ...current };
      return write(s, command);
    },
    list: (s, { prefix, after, most, now }) => {
      const isListed = (key: string) =>
        key.startsWith(prefix) && key > after && isLive(s, key, now);
      return { type: "keys", keys: Object.keys(s.held).filter(isListed).sort().slice(0, most) };
    },
    run: (s, command) => {
      passTime(s, command);
      const { watched = [], calls } = command;
      if (watched.some(([key, version]) => describeKey(s, key).version !== version))
        return { type: "changed" };
      return { type: "replies", replies: calls.map((call) => callRedis(s, call)) };
    },
    read: (s, { calls, now }) => {
      const keys = calls.flatMap((call) => call.slice(1));
      if (keys.some((key) => key in s.held && !isLive(s, key, now))) return { type: "expired" };
      return { type: "replies", replies: calls.map((call) => callRedis(s, call)) };
    },
    watch: (s, { cursor }) => {
      if (cursor !== undefined)
        throw new RangeError("The model of the store keeps no history, so a watch has no cursor.");
      return { type: "changes", changes: [], cursor: [s.version, countExpiries(s)] };
    },
  },
};
