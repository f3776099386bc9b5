// Keeps the code of a scenario off the real network. These patches are never removed, because code
// that a run has abandoned can wake up long after the search.

import childProcess from "node:child_process";
import dgram from "node:dgram";
import dns from "node:dns";
import http from "node:http";
import http2 from "node:http2";
import { Server, Socket } from "node:net";
import { PassThrough } from "node:stream";
import workerThreads from "node:worker_threads";
import { isStandardStream, listSynchronousFunctions, refuse } from "./escapes.ts";
import { contexts, runOutside } from "./host.ts";
import { isCalledByLoader, listCallerFiles } from "./module-loading.ts";
import { applyPatches, intercept, type Patch, type VirtualFunction } from "./patch.ts";
import { listClientPatches } from "./queueing-clients.ts";

const waitForever = (): Promise<never> => new Promise(() => {});

/** In an abandoned run the call does nothing, since an exception could end the user's process. */
const block =
  (operation: string, createInertResult = (self: unknown) => self): VirtualFunction =>
  ({ host, self }) =>
    host.isAbandoned ? createInertResult(self) : refuse(host, operation);

const writeToSocket: VirtualFunction = (call) =>
  isStandardStream(Object(call.self).fd)
    ? runOutside(call.callOriginal)
    : block("a write to a socket")(call);

const listDnsPatches = (): Patch[] =>
  [dns, dns.promises, dns.Resolver.prototype, dns.promises.Resolver.prototype].flatMap((owner) =>
    Object.getOwnPropertyNames(owner)
      .filter((name) => /^(lookup|resolve|reverse)/.test(name))
      .map((name) => intercept(owner, name, block("a DNS query", waitForever))),
  );

/** A pool of open connections could queue a request, and send it later from another context. */
const listPoolPatches = (): Patch[] => [
  intercept(http.Agent.prototype, "addRequest", block("a request of node:http")),
  ...Object.getOwnPropertySymbols(globalThis)
    .filter(({ description }) => description?.startsWith("undici.globalDispatcher"))
    .map((key) => intercept(Object(Reflect.get(globalThis, key)), "dispatch", block("fetch"))),
];

/** A session writes to its socket from native code, and Node does not export its class. */
const HTTP2_PATCH: Patch = {
  owner: http2,
  name: "connect",
  wrap: (original) =>
    new Proxy(original, {
      apply: (connect, self, args) => {
        const session = Reflect.apply(connect, self, args);
        const request = block("a request of node:http2", () => new PassThrough());
        applyPatches([intercept(Object.getPrototypeOf(session), "request", request)]);
        return session;
      },
    }),
};

/** Loaders of TypeScript run their compiler in another process or thread. */
const startProgram =
  (operation: string): VirtualFunction =>
  (call) =>
    isCalledByLoader() ? runOutside(call.callOriginal) : block(operation)(call);

/** Loaders, test runners and the standard streams of a worker send messages of their own. */
const postMessage: VirtualFunction = (call) =>
  isCalledByLoader() || listCallerFiles()[0]?.startsWith("node:")
    ? call.callOriginal()
    : block("a message to another thread")(call);

const WORKER_PATCH: Patch = {
  owner: workerThreads,
  name: "Worker",
  wrap: (original) =>
    new Proxy(original, {
      construct: (target, args, newTarget) => {
        const host = contexts.getStore()?.host;
        if (host !== undefined && !isCalledByLoader()) refuse(host, "a worker thread");
        return runOutside(() => Reflect.construct(target, args, newTarget));
      },
    }),
};

export const listNetworkPatches = (): Patch[] => [
  intercept(Socket.prototype, "connect", block("a network connection")),
  intercept(Socket.prototype, "write", writeToSocket),
  intercept(Socket.prototype, "end", writeToSocket),
  intercept(Server.prototype, "listen", block("listening on a port")),
  ...["bind", "connect", "send"].map((name) =>
    intercept(dgram.Socket.prototype, name, block("a UDP socket")),
  ),
  ...listDnsPatches(),
  ...listPoolPatches(),
  ...listClientPatches((operation) => block(operation, waitForever)),
  HTTP2_PATCH,
  // Another process or thread would have none of these patches.
  intercept(childProcess.ChildProcess.prototype, "spawn", startProgram("a child process")),
  ...listSynchronousFunctions(childProcess).map((name) =>
    intercept(childProcess, name, startProgram(`child_process.${name}`)),
  ),
  WORKER_PATCH,
  intercept(workerThreads.Worker.prototype, "postMessage", postMessage),
  intercept(workerThreads.MessagePort.prototype, "postMessage", postMessage),
];

/** Applied only on import, so that a `fetch` which a test installs later is left alone. */
export const FETCH_PATCH: Patch = intercept(globalThis, "fetch", ({ host }, input, init) =>
  host.isAbandoned
    ? waitForever()
    : (host.fetch ?? (async () => refuse(host, "fetch")))(input, init),
);
