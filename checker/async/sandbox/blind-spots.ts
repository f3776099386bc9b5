// Finds the ways out of a scenario that no patch can close, so that the result can name them.

import { createRequire } from "node:module";
import { Socket } from "node:net";
import { basename } from "node:path";
import { contexts } from "./host.ts";

/** A client that reconnects tries again well within this time. */
const MAX_RECONNECT_SECONDS = 120;

/** The addons of compilers and test runners. */
const TOOLING =
  /node_modules[\\/](@rollup|@rolldown|@oxc-[\w-]+|@swc|@unrs|lightningcss[\w-]*|fsevents)[\\/]/;
/** These only hash passwords. */
const HASHING = /node_modules[\\/](@node-rs[\\/])?(bcrypt|argon2)[\w-]*[\\/]/;

let lastConnectSeconds = -Infinity;

/** Notes the connections that code outside scenarios tries to open. Call it once. */
export const watchConnections = (): void => {
  Socket.prototype.connect = new Proxy(Socket.prototype.connect, {
    apply: (connect, self, args) => {
      const [target] = args.flat();
      const isTcp = Number(target?.port ?? target) > 0;
      if (isTcp && contexts.getStore() === undefined) lastConnectSeconds = process.uptime();
      return Reflect.apply(connect, self, args);
    },
  });
};

/** Whether a client could be sending what a scenario gives it, now or once it has reconnected. */
export const hasRealConnections = (): boolean =>
  process.getActiveResourcesInfo().includes("TCPSocketWrap") ||
  process.uptime() - lastConnectSeconds < MAX_RECONNECT_SECONDS;

/** Lists the file names of the loaded native addons. */
export const listNativeAddons = (): string[] =>
  Object.keys(createRequire(process.execPath).cache)
    .filter((path) => path.endsWith(".node") && !TOOLING.test(path) && !HASHING.test(path))
    .map((path) => basename(path));
