// Up to where the log may have forgotten its records. A first segment that somebody deleted to free the disk would else look like
// one that was discarded, and the node would start without what it promised there.
import { join } from "node:path";
import type { Lsn, NodeId } from "../core.ts";
import { checksum, formatChecksum } from "../crc32c.ts";
import { createIncarnation, supersedes } from "../incarnation.ts";
import { type Files, replaceFile } from "./files.ts";
import { LogError } from "./log-error.ts";

// Whose log it is. The cluster, the node and the protocol are what the operator says; the incarnation is drawn once, when the
// directory is made, and never again. So a node whose disk was wiped is another incarnation, and its peers, which remember the
// one they knew, refuse it: it would have forgotten its promises (Vanlightly's account of Raft with a wiped disk).

/** What whoever opens a log says it must be. */
export interface LogOwner {
  readonly cluster: string;
  readonly node: NodeId;
  readonly protocol: string;
  /** Of the protocol's messages and records. */
  readonly version: number;
  /** Earlier versions whose records it understands. */
  readonly opens?: readonly number[] | undefined;
}

export interface LogIdentity extends LogOwner {
  /** 32 hexadecimal digits. */
  readonly incarnation: string;
}

export const IDENTITY_FILE = "identity.json";
const IDENTITY_FORMAT = 1;

export const createIdentity = (
  { cluster, node, protocol, version }: LogOwner,
  replaces: boolean,
): LogIdentity => ({
  cluster,
  node,
  protocol,
  version,
  incarnation: createIncarnation(replaces),
});

export const writeIdentity = (
  files: Files,
  directory: string,
  identity: LogIdentity,
): Promise<void> =>
  replaceFile(
    files,
    directory,
    IDENTITY_FILE,
    Buffer.from(`${JSON.stringify({ format: IDENTITY_FORMAT, ...identity }, null, 2)}\n`),
  );

/** Nothing if the directory was never made a log's, or not to the end. */
export const readIdentity = async (
  files: Files,
  directory: string,
): Promise<LogIdentity | undefined> => {
  const file = join(directory, IDENTITY_FILE);
  const bytes = await files.read(file);
  if (!bytes) return undefined;
  const said = parseIdentityJson(bytes);
  if (said?.format !== IDENTITY_FORMAT || !isIdentity(said))
    throw new LogError(
      "corrupt",
      `${file} does not say whose log this is. It must hold an object with format ${IDENTITY_FORMAT}, cluster, node, protocol, version and ` +
        "incarnation, as it was written when the directory was initialised; each segment of the log says the same, if it is lost.",
      { file },
    );
  const { cluster, node, protocol, version, incarnation } = said;
  return { cluster, node, protocol, version, incarnation };
};

/** Refuses a log that is not the one asked for. */
export const requireOwner = (directory: string, identity: LogIdentity, owner: LogOwner): void => {
  for (const field of ["cluster", "node", "protocol", "version"] as const)
    if (
      identity[field] !== owner[field] &&
      !(field === "version" && owner.opens?.includes(identity.version))
    )
      throw new LogError(
        "other-identity",
        `${directory} holds the log of another ${field}: ${JSON.stringify(identity[field])}, not ${JSON.stringify(owner[field])}. ` +
          `It belongs to node ${identity.node} of cluster ${identity.cluster}, protocol ${identity.protocol} version ` +
          `${identity.version}. Name the directory of the node you mean to start, or start the node that this one belongs to.`,
        { file: join(directory, IDENTITY_FILE) },
      );
};

type IdentityJson = { readonly [K in keyof LogIdentity | "format"]?: unknown };

const parseIdentityJson = (bytes: Uint8Array): IdentityJson | undefined => {
  try {
    const value: unknown = JSON.parse(Buffer.from(bytes).toString("utf8"));
    return typeof value === "object" && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
};

const isIdentity = (said: IdentityJson): said is LogIdentity & IdentityJson =>
  [said.cluster, said.node, said.protocol].every((name) => typeof name === "string") &&
  Number.isSafeInteger(said.version) &&
  typeof said.incarnation === "string" &&
  /^[0-9a-f]{32}$/.test(said.incarnation);

export const PEERS_FILE = "peers.json";
const PEERS_FORMAT = 1;

const peersChecksum = (peers: readonly unknown[]): string =>
  formatChecksum(checksum(Buffer.from(JSON.stringify(peers))));

/** Which incarnation of each peer this node has met. */
export type PeerIncarnations = ReadonlyMap<NodeId, string>;

export const writePeers = (
  files: Files,
  directory: string,
  peers: PeerIncarnations,
): Promise<void> => {
  const text = JSON.stringify(
    { format: PEERS_FORMAT, peers: [...peers], checksum: peersChecksum([...peers]) },
    null,
    2,
  );
  return replaceFile(files, directory, PEERS_FILE, Buffer.from(`${text}\n`));
};

export const readPeers = async (files: Files, directory: string): Promise<PeerIncarnations> => {
  const file = join(directory, PEERS_FILE);
  const bytes = await files.read(file);
  const peers = bytes && parsePeers(bytes);
  if (!peers)
    throw new LogError(
      "corrupt",
      `${file} ${bytes ? "does not say" : "is missing: nothing says"} which incarnations of its peers this node has met. It must ` +
        'hold {"format": 1, "peers": [[node, incarnation], ...]}. The other nodes of the cluster know the same: write it anew ' +
        "from the identity.json of each.",
      { file },
    );
  return peers;
};

/** The peers with this one; the same ones if it was known. Refuses one that is known as another. */
export const withPeer = (
  directory: string,
  peers: PeerIncarnations,
  node: NodeId,
  incarnation: string,
): PeerIncarnations => {
  const known = peers.get(node);
  if (known === incarnation) return peers;
  if (known === undefined || supersedes(incarnation, known))
    return new Map(peers).set(node, incarnation);
  throw new LogError(
    "peer-replaced",
    `Node ${node} says that it is incarnation ${incarnation}; it was ${known} when it was met first. So its disk was wiped or ` +
      "exchanged, and it may have forgotten what it promised. Give the node its old data directory back, or have it take its own " +
      `place with an empty one (--replace), if its protocol can. If the cluster has agreed to take it as new, forget the old one: it is in ${join(directory, PEERS_FILE)}.`,
    { file: join(directory, PEERS_FILE) },
  );
};

export const withoutPeer = (peers: PeerIncarnations, node: NodeId): PeerIncarnations => {
  if (!peers.has(node)) return peers;
  const others = new Map(peers);
  others.delete(node);
  return others;
};

const parsePeers = (bytes: Uint8Array): PeerIncarnations | undefined => {
  try {
    const said: unknown = JSON.parse(Buffer.from(bytes).toString("utf8"));
    if (typeof said !== "object" || said === null || !("format" in said) || !("peers" in said))
      return undefined;
    if (
      said.format !== PEERS_FORMAT ||
      !Array.isArray(said.peers) ||
      !said.peers.every(isPeerEntry)
    )
      return undefined;
    // Whoever writes it by hand leaves the checksum out.
    if ("checksum" in said && said.checksum !== peersChecksum(said.peers)) return undefined;
    return new Map(said.peers);
  } catch {
    return undefined;
  }
};

const isPeerEntry = (entry: unknown): entry is [NodeId, string] =>
  Array.isArray(entry) && entry.length === 2 && entry.every((part) => typeof part === "string");

export const DISCARDED_FILE = "discarded.json";
const DISCARDED_FORMAT = 1;

const discardedChecksum = (upTo: unknown): string =>
  formatChecksum(checksum(Buffer.from(JSON.stringify({ upTo }))));

/** On disk when done: records after this one must be there when the log is opened again. */
export const writeDiscarded = (files: Files, directory: string, upTo: Lsn): Promise<void> =>
  replaceFile(
    files,
    directory,
    DISCARDED_FILE,
    Buffer.from(
      `${JSON.stringify({ format: DISCARDED_FORMAT, upTo, checksum: discardedChecksum(upTo) })}\n`,
    ),
  );

/** A log that never discarded anything has no such file. */
export const readDiscarded = async (files: Files, directory: string): Promise<Lsn> => {
  const file = join(directory, DISCARDED_FILE);
  const bytes = await files.read(file);
  if (!bytes) return 0;
  const upTo = parseDiscarded(bytes);
  if (upTo === undefined)
    throw new LogError(
      "corrupt",
      `${file} does not say up to where the log was discarded. It was written before the first segment that is not needed any more ` +
        `was deleted, as {"format": ${DISCARDED_FORMAT}, "upTo": number, "checksum": text}. Bring it back as it was.`,
      { file },
    );
  return upTo;
};

const parseDiscarded = (bytes: Uint8Array): Lsn | undefined => {
  try {
    const said: unknown = JSON.parse(Buffer.from(bytes).toString("utf8"));
    if (
      typeof said !== "object" ||
      said === null ||
      !("format" in said) ||
      !("upTo" in said) ||
      !("checksum" in said)
    )
      return undefined;
    return said.format === DISCARDED_FORMAT && said.checksum === discardedChecksum(said.upTo)
      ? (said.upTo as Lsn)
      : undefined;
  } catch {
    return undefined;
  }
};
