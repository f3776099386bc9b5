// What the server tells of itself.
import type { RespVersion } from "./answer.ts";
import type { CommandArgs } from "./command-reader.ts";
import { REDIS_LIMITS, type RedisLimits } from "./limits.ts";
import type { WatchedKey } from "./store-client.ts";

// What the server knows of a connection.

export interface Transaction {
  readonly commands: CommandArgs[];
  cost: number;
  /** A command was refused, so that none will be done. */
  isBroken: boolean;
}

export interface Session {
  readonly id: number;
  readonly address: string;
  readonly since: number;
  version: RespVersion;
  name: string;
  /** After MULTI: commands that wait for EXEC. */
  transaction: Transaction | undefined;
  watched: WatchedKey[];
  /** The client has said goodbye. */
  isOver: boolean;
}

export const createSession = (id: number, address: string): Session => ({
  ...{ id, address, since: Date.now(), version: 2, name: "" },
  ...{ transaction: undefined, watched: [], isOver: false },
});

/** Whose answers are given: libraries decide by it what they may ask for. */
const REDIS_VERSION = "7.4.0";

export interface ServerInfo {
  readonly versions: { readonly redis: string };
  /** For CONFIG GET. */
  readonly settings: Readonly<Record<string, string>>;
  readonly sessions: Set<Session>;
  /** For INFO: some sections, or all. */
  report(sections: readonly string[]): string;
  /** Notes that a command was done. */
  count(): void;
}

const ALL_SECTIONS = ["all", "default", "everything"];

export const createServerInfo = (
  port: () => number,
  limits: RedisLimits = REDIS_LIMITS,
): ServerInfo => {
  const sessions = new Set<Session>();
  const since = Date.now();
  let commands = 0;
  const sections = (): Readonly<Record<string, Readonly<Record<string, string | number>>>> => ({
    Server: {
      redis_version: REDIS_VERSION,
      server_name: "quorate",
      redis_mode: "standalone",
      process_id: process.pid,
      tcp_port: port(),
      uptime_in_seconds: Math.floor((Date.now() - since) / 1000),
    },
    Clients: { connected_clients: sessions.size, maxclients: limits.clients },
    Memory: { used_memory: process.memoryUsage().rss },
    Persistence: { loading: 0, aof_enabled: 1 },
    Stats: { total_commands_processed: commands },
    // Any node takes all commands, and passes them on.
    Replication: { role: "master", connected_slaves: 0 },
    Cluster: { cluster_enabled: 0 },
  });
  return {
    versions: { redis: REDIS_VERSION },
    settings: {
      appendonly: "yes",
      appendfsync: "always",
      databases: "1",
      maxclients: String(limits.clients),
      maxmemory: "0",
      "maxmemory-policy": "noeviction",
      save: "",
    },
    sessions,
    report: (asked) => {
      const names = asked.map((name) => name.toLowerCase());
      const isAll = names.length === 0 || names.some((name) => ALL_SECTIONS.includes(name));
      return Object.entries(sections())
        .filter(([name]) => isAll || names.includes(name.toLowerCase()))
        .map(
          ([name, facts]) =>
            `# ${name}\r\n${Object.entries(facts)
              .map(([fact, value]) => `${fact}:${value}\r\n`)
              .join("")}`,
        )
        .join("\r\n");
    },
    count: () => void commands++,
  };
};
