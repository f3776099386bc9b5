// Parses and validates the flags that the service commands share: members, addresses and TLS files.
// Every error is a `SpecError` that names the flag.
import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import { flagName } from "../kit/flags.ts";
import type { NodeId } from "../runtime/core.ts";
import { type Address, formatAddress, parseAddress, quoteAddress } from "../runtime/tcp/address.ts";
import { loadTlsCredentials, type TlsCredentials, type TlsOptions } from "../runtime/tcp/tls.ts";
import type { RunFlags, TlsFlags } from "./node-options.ts";

/** Returns the value of a required flag. `example` shows how to write it, as in `--id a`. */
export const requireFlag = <T>(value: T | undefined, example: string): T => {
  if (value !== undefined) return value;
  throw new SpecError(`${example.split(" ")[0]} is missing; expected ${example}`);
};

/**
 * Runs `configure`, and reports its `RangeError` as an error in a flag. This works because such a
 * message starts with the name of a field, and flags are named after fields.
 */
export const withFlagErrors = <T>(configure: () => T): T => {
  try {
    return configure();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const { message } = error;
    throw new SpecError(message.startsWith("--") ? message : message.replace(/^\w*/, flagName));
  }
};

/** The nodes of a cluster and their addresses, from `--id`, `--peers` and `--listen`. */
export interface Members {
  readonly self: NodeId;
  /** Node names, in the order of `--peers`. */
  readonly nodes: readonly NodeId[];
  readonly peers: Readonly<Record<NodeId, Address>>;
  readonly listen: Address;
}

/** The cluster name that is used without `--cluster`. */
export const DEFAULT_CLUSTER = "quorate";

const PEERS_EXAMPLE = "--peers a=127.0.0.1:7001,b=127.0.0.1:7002";

/** Parses `--id`, `--peers` and `--listen`. A single node needs no `--peers`. */
export const parseMembers = ({ id, peers, listen }: RunFlags): Members => {
  const self = parseNodeName("--id", requireFlag(id, "--id a"));
  const listenAddress = listen === undefined ? undefined : parseAddressFlag("--listen", listen);
  if (peers === undefined && listenAddress !== undefined)
    return { self, nodes: [self], peers: { [self]: listenAddress }, listen: listenAddress };
  const addresses = parsePeers(requireFlag(peers, PEERS_EXAMPLE));
  const peerAddress = addresses.get(self);
  if (peerAddress === undefined)
    throw new SpecError(
      `--id: ${JSON.stringify(self)} is not listed in --peers; ${suggestion(self, [...addresses.keys()], "nodes")}`,
    );
  return {
    self,
    nodes: [...addresses.keys()],
    peers: Object.fromEntries(addresses),
    listen: listenAddress ?? peerAddress,
  };
};

const parsePeers = (text: string): Map<NodeId, Address> => {
  const addresses = new Map<NodeId, Address>();
  for (const peer of text.split(",")) {
    const [, id, at] = /^\s*([^=]*)=(.*?)\s*$/.exec(peer) ?? [];
    if (id === undefined)
      throw new SpecError(
        `--peers: ${quoteAddress(peer)} is not a node; expected a list of id=host:port, for example ${PEERS_EXAMPLE}`,
      );
    const name = parseNodeName("--peers", id);
    const address = parseAddressFlag(`--peers: ${name}`, at);
    if (address.port === 0)
      throw new SpecError(
        `--peers: the port of ${name} is 0, which no other node can reach; port 0 is only for --listen`,
      );
    if (addresses.has(name))
      throw new SpecError(`--peers: ${name} is listed twice; each node needs its own name`);
    const duplicate = [...addresses].find(
      ([, other]) => formatAddress(other) === formatAddress(address),
    );
    if (duplicate !== undefined)
      throw new SpecError(
        `--peers: ${duplicate[0]} and ${name} have the same address ${formatAddress(address)}; each node needs its own`,
      );
    addresses.set(name, address);
  }
  return addresses;
};

/** Names are restricted because they appear in lists, in `store/account` and in logs. */
const parseNodeName = (flag: string, text: string): NodeId => {
  if (/^[A-Za-z0-9][\w.-]{0,63}$/.test(text)) return text;
  throw new SpecError(
    `${flag}: ${quoteAddress(text)} is not a node name; expected 1 to 64 letters, digits, dots, dashes and underscores, ` +
      "beginning with a letter or a digit",
  );
};

export const parseAddressFlag = (flag: string, text: string): Address => {
  try {
    return parseAddress(text);
  } catch (error) {
    throw new SpecError(`${flag}: ${error instanceof Error ? error.message : String(error)}`);
  }
};

const TLS_FLAG_NAMES = { cert: "tls-cert", key: "tls-key", ca: "tls-ca" };

/**
 * Returns the paths of the TLS files.
 * @throws SpecError if only some of the three are given.
 */
export const parseTlsFlags = ({
  tlsCert: cert,
  tlsKey: key,
  tlsCa: ca,
  tlsRequireRoles: requireRoles,
}: TlsFlags): { readonly tls?: TlsOptions } => {
  if (cert !== undefined && key !== undefined && ca !== undefined)
    return { tls: { cert, key, ca, requireRoles } };
  const missing = Object.entries({ cert, key, ca }).flatMap(([part, file]) =>
    file === undefined ? [`--${TLS_FLAG_NAMES[part as keyof typeof TLS_FLAG_NAMES]}`] : [],
  );
  if (missing.length === 3 && requireRoles === undefined) return {};
  throw new SpecError(
    `missing ${missing.join(" and ")}; TLS needs all of --tls-cert, --tls-key and --tls-ca`,
  );
};

/**
 * Reads the TLS files, if any.
 * @throws SpecError if one is missing or cannot be used.
 */
export const loadTlsFiles = (flags: TlsFlags): TlsCredentials | undefined => {
  const { tls } = parseTlsFlags(flags);
  return tls && withFlagErrors(() => loadTlsCredentials(tls, TLS_FLAG_NAMES));
};

/** Node replaces invalid UTF-8 with this character, which a user may also have typed. */
const REPLACEMENT_CHARACTER = "\ufffd";

/** Returns the raw bytes of the process's arguments, on systems that expose them. */
const readRawArguments = (): Uint8Array | undefined => {
  try {
    return readFileSync("/proc/self/cmdline");
  } catch {
    return undefined;
  }
};

/** Rejects arguments that are not UTF-8, because a different value would be stored silently. */
export const assertUtf8Arguments = (
  args: readonly string[] = process.argv,
  bytes: () => Uint8Array | undefined = readRawArguments,
): void => {
  if (!args.some((arg) => arg.includes(REPLACEMENT_CHARACTER))) return;
  const raw = bytes();
  if (raw !== undefined && isUtf8(raw)) return;
  throw new SpecError(
    "an argument is not UTF-8 text; encode binary data as text, for example with base64",
  );
};
