// A TLS server hands out a socket only after its handshake. Until then, Node.js neither closes it nor limits how many there are.
import { readFileSync } from "node:fs";
import {
  createServer,
  connect as plainly,
  type Server,
  type Socket,
  type TcpNetConnectOpts,
} from "node:net";
import {
  createSecureContext,
  createServer as createSecureServer,
  connect as securely,
} from "node:tls";
import type { Limits } from "./limits.ts";

// Mutual TLS: each side shows a certificate of an authority that all nodes and clients of a cluster share.

/** Names of PEM files, or what is in them. */
export interface TlsOptions {
  readonly cert: string;
  readonly key: string;
  /** Certificates of the authorities that are trusted, and no others are. */
  readonly ca: string;
}

/** As Node.js takes it. */
export interface TlsCredentials {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

/**
 * Throws a RangeError that names the file which cannot be used. `names` are what the caller calls the three. The error never repeats
 * PEM text, not even that of a certificate: it may have been swapped with the key, or contain it.
 */
export const loadTlsCredentials = (
  given: TlsOptions,
  names: TlsOptions = { cert: "tls.cert", key: "tls.key", ca: "tls.ca" },
): TlsCredentials => {
  const read = (part: keyof TlsOptions): string => {
    const text = given[part];
    if (isPem(text)) return text;
    try {
      return readFileSync(text, "utf8");
    } catch (error) {
      // The system's message repeats the name, which may be a key in another encoding.
      const { code } = error as NodeJS.ErrnoException;
      if (looksLikePath(text)) throw new RangeError(`${names[part]}: cannot read ${text}: ${code}`);
      throw new RangeError(
        `${names[part]}: the value is neither PEM text nor a readable file (${code}). It is not shown, because it may be a key.`,
      );
    }
  };
  const describe = (part: keyof TlsOptions): string =>
    isPem(given[part]) ? "(PEM text)" : given[part];
  const security = { cert: read("cert"), key: read("key"), ca: read("ca") };
  requireUsable(`${names.ca}: ${describe("ca")} has no certificate in PEM`, { ca: security.ca });
  requireUsable(`${names.cert}: ${describe("cert")} has no certificate in PEM`, {
    cert: security.cert,
  });
  requireUsable(
    `${names.key}: ${describe("key")} is not the key of the certificate ${describe("cert")}`,
    security,
  );
  return security;
};

const isPem = (text: string): boolean => text.includes("-----BEGIN");

/** One line that ends in a file extension, which base64, hexadecimal and JSON never do. */
const looksLikePath = (text: string): boolean =>
  typeof text === "string" && /^.{0,255}\.\w{1,5}$/.test(text);

const requireUsable = (what: string, parts: Partial<TlsCredentials>): void => {
  try {
    if (Object.values(parts).some((text) => !isPem(text))) throw new Error("there is no PEM block");
    createSecureContext(parts);
  } catch (error) {
    throw new RangeError(`${what}: ${(error as Error).message}`);
  }
};

export const openSocket = (to: TcpNetConnectOpts, security: TlsCredentials | undefined): Socket =>
  security === undefined ? plainly(to) : securely({ ...to, ...security });

export interface SocketHandlers {
  accept(socket: Socket): void;
  /** Its certificate is not trusted, or it has none. Nothing that it says counts. */
  distrust(socket: Socket, why: string): void;
  /** It never got so far. */
  failed(remote: string, why: string): void;
}

export const createListener = (
  { accept, distrust, failed }: SocketHandlers,
  security: TlsCredentials | undefined,
): Server => {
  if (security === undefined) return createServer(accept);
  // Whoever is turned away by TLS itself is not told why.
  const server = createSecureServer(
    { ...security, requestCert: true, rejectUnauthorized: false },
    (socket) => {
      // Of a session that is taken up again Node.js may say so though there never was a certificate.
      if (socket.authorized && !socket.isSessionReused()) accept(socket);
      else distrust(socket, describeUntrusted(socket.authorizationError));
    },
  );
  server.on("tlsClientError", (error, socket) => {
    failed(
      `${socket.remoteAddress ?? "?"}:${socket.remotePort ?? "?"}`,
      describeSocketError(error),
    );
    socket.destroy();
  });
  return server;
};

/** Node.js gives the code of the error, though its types say otherwise. */
const describeUntrusted = (error: unknown): string => {
  if (!error) return "a session cannot be taken up again; connect anew";
  const code = error instanceof Error ? error.message : String(error);
  const why =
    code === "UNABLE_TO_GET_ISSUER_CERT" ? "it has none" : code.toLowerCase().replaceAll("_", " ");
  return `the certificate of who connected is not trusted: ${why}`;
};

/** Why a socket failed, as an operator understands it. */
export const describeSocketError = (error: NodeJS.ErrnoException): string => {
  const { code = "", syscall, message } = error;
  const known = Object.entries(SOCKET_ERROR_TEXT).find(([part]) => code.includes(part));
  if (known) return known[1];
  // Errors of the system are known by their codes, those of certificates are not.
  return syscall === undefined && message !== "" ? message : code || message;
};

const SOCKET_ERROR_TEXT: Readonly<Record<string, string>> = {
  WRONG_VERSION_NUMBER: "the other side does not use TLS",
  HTTP_REQUEST: "the other side does not use TLS",
};

const LOOPBACK = /^(127\.|::1$|localhost$|::ffff:127\.)/;

export const isLoopback = (host: string): boolean => LOOPBACK.test(host);

export interface Handshakes {
  /** Closes the sockets whose handshake has not finished. */
  abortAll(): void;
}

/** Gives each handshake as long as a hello has. `failed` is told why a socket was closed here. */
export const limitHandshakes = (
  server: Server,
  limits: Limits,
  failed: (remote: string, why: string) => void,
): Handshakes => {
  /** Oldest first. */
  const pending = new Map<string, { readonly socket: Socket; readonly deadline: NodeJS.Timeout }>();
  // A handshake takes several round trips, so all clients may be in one at the same time.
  const maxPending = limits.clients + limits.strangers;
  const timeoutMs = limits.helloBeats * limits.beatMs;

  const forget = (key: string): void => {
    clearTimeout(pending.get(key)?.deadline);
    pending.delete(key);
  };
  const abort = (key: string, why?: string): void => {
    const socket = pending.get(key)?.socket;
    if (socket && why !== undefined) failed(`${socket.remoteAddress}:${socket.remotePort}`, why);
    socket?.destroy();
    forget(key);
  };

  server.on("connection", (socket: Socket) => {
    const key = endpointsOf(socket);
    // An earlier connection between the same endpoints has ended, though it may not have been reported yet.
    abort(key);
    pending.set(key, {
      socket,
      deadline: setTimeout(() => abort(key, `no TLS handshake within ${timeoutMs} ms`), timeoutMs),
    });
    socket.on("close", () => {
      if (pending.get(key)?.socket === socket) forget(key);
    });
    const [oldest] = pending.keys();
    if (pending.size > maxPending) abort(oldest, "too many connections without a TLS handshake");
  });
  server.prependListener("secureConnection", (socket: Socket) => forget(endpointsOf(socket)));

  return {
    abortAll: () => {
      for (const key of pending.keys()) abort(key);
    },
  };
};

/** The only public link between a TLS socket and the TCP socket under it. */
const endpointsOf = ({ localAddress, remoteAddress, remotePort }: Socket): string =>
  `${localAddress} ${remoteAddress} ${remotePort}`;
