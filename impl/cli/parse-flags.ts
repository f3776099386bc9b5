import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { suggestion } from "../../specs/language/nearest.ts";
import { SpecError } from "../../specs/language/spec-error.ts";
import type { NodeId } from "../runtime/core.ts";
import { type Address, formatAddress, parseAddress, quoteAddress } from "../runtime/tcp/address.ts";
import { loadTlsCredentials, type TlsCredentials, type TlsOptions } from "../runtime/tcp/tls.ts";
import type { RunFlags, TlsFlags } from "./node-options.ts";

/** The value of an option that a command cannot do without; `as` shows how it is written. */
export const requireFlag = <T>(value: T | undefined, as: string): T => {
  if (value !== undefined) return value;
  throw new SpecError(`${as.split(" ")[0]} is missing; expected ${as}`);
};

/** A configuration calls its fields as the command line calls its options, so that what is wrong with one is wrong with the other. */
export const withFlagErrors = <T>(configure: () => T): T => {
  try {
    return configure();
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const { message } = error;
    throw new SpecError(message.startsWith("--") ? message : `--${message}`);
  }
};

// Who belongs to a cluster, and where each node listens, as an operator writes it.

export interface Members {
  readonly self: NodeId;
  /** In the order in which they were given. */
  readonly nodes: readonly NodeId[];
  readonly peers: Readonly<Record<NodeId, Address>>;
  readonly listen: Address;
}

/** What belongs together and was given no name. */
export const DEFAULT_CLUSTER = "quorate";

const PEERS_EXAMPLE = "--peers a=127.0.0.1:7001,b=127.0.0.1:7002";

/** @throws SpecError that says what is wrong with the flags. */
export const parseMembers = ({ id, peers, listen }: RunFlags): Members => {
  const self = parseNodeName("--id", requireFlag(id, "--id a"));
  const own = listen === undefined ? undefined : parseAddressFlag("--listen", listen);
  if (peers === undefined && own !== undefined)
    return { self, nodes: [self], peers: { [self]: own }, listen: own };
  const all = parsePeers(requireFlag(peers, PEERS_EXAMPLE));
  const named = all.get(self);
  if (named === undefined)
    throw new SpecError(
      `--id: ${JSON.stringify(self)} is not listed in --peers; ${suggestion(self, [...all.keys()], "nodes")}`,
    );
  return { self, nodes: [...all.keys()], peers: Object.fromEntries(all), listen: own ?? named };
};

const parsePeers = (text: string): Map<NodeId, Address> => {
  const all = new Map<NodeId, Address>();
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
    if (all.has(name))
      throw new SpecError(`--peers: ${name} is listed twice; each node needs its own name`);
    const there = [...all].find(([, other]) => formatAddress(other) === formatAddress(address));
    if (there !== undefined)
      throw new SpecError(
        `--peers: ${there[0]} and ${name} have the same address ${formatAddress(address)}; each node needs its own`,
      );
    all.set(name, address);
  }
  return all;
};

/** Names stand in lists, in places such as store/account, and in logs. */
const parseNodeName = (where: string, text: string): NodeId => {
  if (/^[A-Za-z0-9][\w.-]{0,63}$/.test(text)) return text;
  throw new SpecError(
    `${where}: ${quoteAddress(text)} is not a node name; expected 1 to 64 letters, digits, dots, dashes and underscores, ` +
      "beginning with a letter or a digit",
  );
};

export const parseAddressFlag = (where: string, text: string): Address => {
  try {
    return parseAddress(text);
  } catch (error) {
    throw new SpecError(`${where}: ${error instanceof Error ? error.message : String(error)}`);
  }
};

const TLS_FLAG_NAMES: TlsOptions = { cert: "tls-cert", key: "tls-key", ca: "tls-ca" };

/** @throws SpecError when one of the three is missing. */
export const parseTlsFlags = ({
  tlsCert: cert,
  tlsKey: key,
  tlsCa: ca,
}: TlsFlags): { readonly tls?: TlsOptions } => {
  if (cert !== undefined && key !== undefined && ca !== undefined)
    return { tls: { cert, key, ca } };
  const missing = Object.entries({ cert, key, ca }).flatMap(([part, file]) =>
    file === undefined ? [`--${TLS_FLAG_NAMES[part as keyof TlsOptions]}`] : [],
  );
  if (missing.length === 3) return {};
  throw new SpecError(
    `${missing.join(" and ")}: missing; --tls-cert, --tls-key and --tls-ca are given together`,
  );
};

/** @throws SpecError when one of them cannot be used, as well. */
export const loadTlsFiles = (flags: TlsFlags): TlsCredentials | undefined => {
  const { tls } = parseTlsFlags(flags);
  return tls && withFlagErrors(() => loadTlsCredentials(tls, TLS_FLAG_NAMES));
};

/** What Node puts in place of bytes that are no text, so that these cannot be told from it any more. */
const REPLACEMENT_CHARACTER = "\ufffd";

/** The process's arguments as they were given, where the system shows them. */
const readRawArguments = (): Uint8Array | undefined => {
  try {
    return readFileSync("/proc/self/cmdline");
  } catch {
    return undefined;
  }
};

/** @throws SpecError when an argument was no text, since another value would be stored than the one that was given. */
export const assertUtf8Arguments = (
  args: readonly string[] = process.argv,
  bytes: () => Uint8Array | undefined = readRawArguments,
): void => {
  if (!args.some((arg) => arg.includes(REPLACEMENT_CHARACTER))) return;
  const found = bytes();
  if (found !== undefined && isUtf8(found)) return;
  throw new SpecError(
    "an argument is not UTF-8 text; encode binary data as text, for example with base64",
  );
};
