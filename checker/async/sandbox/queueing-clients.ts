// A database client that is connecting or busy queues a command, and later writes it from its own
// context, where the patches of sockets let it pass. So the common clients are stopped at the queue.

import { createRequire } from "node:module";
import { Socket } from "node:net";
import { intercept, isPatched, type Patch, type VirtualFunction } from "./patch.ts";

interface QueueingClient {
  readonly name: string;
  /** The CommonJS module that exports the class. */
  readonly file: RegExp;
  readonly methods: readonly string[];
  /** A scenario may run the real class on a transport in memory. */
  readonly usesNetwork: (client: ClientInternals) => boolean;
}

interface ClientInternals {
  readonly options?: { readonly Connector?: unknown; readonly stream?: unknown };
  readonly connection?: { readonly stream?: unknown };
  readonly Client?: { readonly prototype: { readonly query: () => unknown } };
}

const CLIENTS: readonly QueueingClient[] = [
  {
    name: "ioredis",
    file: /\/ioredis\/built\/(Redis|cluster\/index)\.js$/,
    methods: ["sendCommand"],
    usesNetwork: ({ options }) => options?.Connector === undefined,
  },
  {
    name: "redis",
    file: /\/@redis\/client\/dist\/lib\/client\/commands-queue\.js$/,
    methods: ["addCommand", "subscribe"],
    usesNetwork: () => true,
  },
  {
    name: "redis",
    file: /\/@redis\/client\/dist\/lib\/client\/index\.js$/,
    methods: ["_executeMulti", "_executePipeline"],
    usesNetwork: () => true,
  },
  {
    name: "pg",
    file: /\/pg\/lib\/client\.js$/,
    methods: ["query"],
    usesNetwork: ({ connection }) => connection?.stream instanceof Socket,
  },
  {
    name: "pg",
    file: /\/pg-pool\/index\.js$/,
    methods: ["connect"],
    usesNetwork: ({ Client, options }) =>
      Client !== undefined && isPatched(Client.prototype.query) && options?.stream === undefined,
  },
];

/** Returns patches for the clients that are loaded already. */
export const listClientPatches = (block: (operation: string) => VirtualFunction): Patch[] =>
  Object.entries(createRequire(process.execPath).cache).flatMap(([path, loaded]) => {
    const portablePath = path.replaceAll("\\", "/");
    const client = CLIENTS.find(({ file }) => file.test(portablePath));
    if (client === undefined) return [];
    const { prototype } = Object(loaded?.exports?.default ?? loaded?.exports);
    const refuse = block(`a real client of ${client.name}`);
    return client.methods.map((method) =>
      intercept(Object(prototype), method, (call) =>
        client.usesNetwork(Object(call.self)) ? refuse(call) : call.callOriginal(),
      ),
    );
  });

/** Whether some other client could be sending what a scenario gives it. */
export const hasRealConnections = (): boolean =>
  process.getActiveResourcesInfo().includes("TCPSocketWrap");
