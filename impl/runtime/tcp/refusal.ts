import { isMatching, P } from "ts-pattern";
import type { Lsn, NodeId } from "../core.ts";
import { supersedes } from "../incarnation.ts";
import { findWritingRun } from "../run-history.ts";
import { Malformed } from "./frame.ts";
import type { ClusterIdentity, Hello, NodeHello } from "./hello.ts";
import { decodePayload, encodePayload } from "./payload.ts";

/** `busy` and `late` pass with time, the others when somebody changes something. */
const REFUSAL_CODES = [
  "malformed",
  "cluster",
  "protocol",
  "version",
  "unknown-node",
  "wrong-node",
  "incarnation",
  "self",
  "busy",
  "late",
  "untrusted",
] as const;

export type RefusalCode = (typeof REFUSAL_CODES)[number];

/** Why a side closes a connection, as the other one is told. */
export interface Refusal {
  readonly code: RefusalCode;
  readonly why: string;
  /** Who is refused has forgotten what it promised, and must not count anywhere. */
  readonly forgot?: true;
  /** Its folder is an older copy of the one that is known, and no node runs on that one. */
  readonly isOlder?: true;
}

const isRefusal = isMatching({
  code: P.union(...REFUSAL_CODES),
  why: P.string,
  forgot: P.optional(true),
  isOlder: P.optional(true),
});

export const encodeRefusal = (refusal: Refusal): Uint8Array => encodePayload(refusal);

export const decodeRefusal = (payload: Uint8Array): Refusal => {
  const said = decodePayload(payload);
  if (!isRefusal(said)) throw new Malformed("a refusal does not say why");
  const { code, why, forgot, isOlder } = said;
  return { code, why, ...(forgot && { forgot }), ...(isOlder && { isOlder }) };
};

/** What a side of a connection holds the other's hello against. */
export interface HelloExpectations extends ClusterIdentity {
  /** This side, if it is a node. */
  readonly self?: NodeHello;
  /** Who belongs to the cluster, if this side knows. */
  isMember?(node: NodeId): boolean;
  /** The life in which a node was met before. */
  incarnationOf?(node: NodeId): string | undefined;
}

/** Why this hello is not accepted, if it is not. */
export const checkHello = (hello: Hello, expected: HelloExpectations): Refusal | undefined =>
  checkCluster(hello, expected) ??
  (hello.role === "node" ? checkNodeIdentity(hello, expected) : undefined);

const checkCluster = (
  hello: Hello,
  { cluster, protocol, version }: ClusterIdentity,
): Refusal | undefined => {
  if (hello.cluster !== cluster)
    return createRefusal(
      "cluster",
      `cluster ${quote(hello.cluster)} met cluster ${quote(cluster)}`,
    );
  if (hello.protocol !== protocol)
    return createRefusal(
      "protocol",
      `protocol ${quote(hello.protocol)} met protocol ${quote(protocol)}`,
    );
  if (hello.version !== version)
    return createRefusal(
      "version",
      `version ${hello.version} of ${protocol} met version ${version}: run one version everywhere`,
    );
  return undefined;
};

const checkNodeIdentity = (
  { node, incarnation }: NodeHello,
  { self, isMember, incarnationOf }: HelloExpectations,
): Refusal | undefined => {
  if (node === self?.node)
    return createRefusal(
      "self",
      incarnation === self.incarnation
        ? `node ${quote(node)} reached itself: its address stands for another node's`
        : `two nodes call themselves ${quote(node)}: give each a name of its own`,
    );
  if (isMember && !isMember(node)) return unknownNodeRefusal(node);
  const before = incarnationOf?.(node);
  if (before !== undefined && before !== incarnation && !supersedes(incarnation, before))
    return lostStateRefusal(
      `node ${quote(node)} was known as incarnation ${before} and comes as ${incarnation}: its disk is another one, which does not ` +
        "know what the node promised; bring the old one back, or start it on an empty folder with --replace, if its protocol can catch up",
    );
  return undefined;
};

export const unknownNodeRefusal = (node: NodeId): Refusal =>
  createRefusal("unknown-node", `node ${quote(node)} is no member of the cluster`);

/** A disk that was restored from a copy, or whose log was cut, has forgotten what the node did since. */
export const checkLogProgress = (
  { node, lsn = 0, starts }: NodeHello,
  known: Lsn,
  writer?: string,
): Refusal | undefined => {
  const isOther = writer !== undefined && (findWritingRun(starts, known) ?? writer) !== writer;
  if (lsn >= known && !isOther) return undefined;
  const sign =
    lsn < known
      ? `has a log up to record ${lsn}, and had one up to ${known}`
      : `has another record ${known} than it had`;
  return lostStateRefusal(
    `node ${quote(node)} ${sign}: its folder is an older copy, or was cut; bring the newest one back, or start it on an empty ` +
      "folder with --replace, if its protocol can catch up",
  );
};

const lostStateRefusal = (why: string): Refusal => ({ code: "incarnation", why, forgot: true });
const createRefusal = (code: RefusalCode, why: string): Refusal => ({ code, why });
const quote = (name: string): string => JSON.stringify(name);
