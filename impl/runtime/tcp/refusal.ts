import { isMatching, P } from "ts-pattern";
import type { Lsn, NodeId } from "../core.ts";
import { takesPlaceOf } from "../incarnation.ts";
import { writerOf } from "../starts.ts";
import type { Common, Hello, NodeHello } from "./hello.ts";
import { Malformed } from "./malformed.ts";
import { packed, unpacked } from "./payload.ts";

/** `busy` and `late` pass with time, the others when somebody changes something. */
const codes = [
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

export type RefusalCode = (typeof codes)[number];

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
  code: P.union(...codes),
  why: P.string,
  forgot: P.optional(true),
  isOlder: P.optional(true),
});

export const refusalPayload = (refusal: Refusal): Uint8Array => packed(refusal);

export const refusalIn = (payload: Uint8Array): Refusal => {
  const said = unpacked(payload);
  if (!isRefusal(said)) throw new Malformed("a refusal does not say why");
  const { code, why, forgot, isOlder } = said;
  return { code, why, ...(forgot && { forgot }), ...(isOlder && { isOlder }) };
};

/** What a side of a connection holds the other's hello against. */
export interface Expected extends Common {
  /** This side, if it is a node. */
  readonly self?: NodeHello;
  /** Who belongs to the cluster, if this side knows. */
  isMember?(node: NodeId): boolean;
  /** The life in which a node was met before. */
  incarnationOf?(node: NodeId): string | undefined;
}

/** Why this hello is not accepted, if it is not. */
export const refusalOf = (hello: Hello, expected: Expected): Refusal | undefined =>
  disagreement(hello, expected) ?? (hello.role === "node" ? impostor(hello, expected) : undefined);

const disagreement = (
  hello: Hello,
  { cluster, protocol, version }: Common,
): Refusal | undefined => {
  if (hello.cluster !== cluster)
    return refusal("cluster", `cluster ${quoted(hello.cluster)} met cluster ${quoted(cluster)}`);
  if (hello.protocol !== protocol)
    return refusal(
      "protocol",
      `protocol ${quoted(hello.protocol)} met protocol ${quoted(protocol)}`,
    );
  if (hello.version !== version)
    return refusal(
      "version",
      `version ${hello.version} of ${protocol} met version ${version}: run one version everywhere`,
    );
  return undefined;
};

const impostor = (
  { node, incarnation }: NodeHello,
  { self, isMember, incarnationOf }: Expected,
): Refusal | undefined => {
  if (node === self?.node)
    return refusal(
      "self",
      incarnation === self.incarnation
        ? `node ${quoted(node)} reached itself: its address stands for another node's`
        : `two nodes call themselves ${quoted(node)}: give each a name of its own`,
    );
  if (isMember && !isMember(node)) return strange(node);
  const before = incarnationOf?.(node);
  if (before !== undefined && before !== incarnation && !takesPlaceOf(incarnation, before))
    return forgetful(
      `node ${quoted(node)} was known as incarnation ${before} and comes as ${incarnation}: its disk is another one, which does not ` +
        "know what the node promised; bring the old one back, or start it on an empty folder with --replace, if its protocol can catch up",
    );
  return undefined;
};

export const strange = (node: NodeId): Refusal =>
  refusal("unknown-node", `node ${quoted(node)} is no member of the cluster`);

/** A disk that was restored from a copy, or whose log was cut, has forgotten what the node did since. */
export const behind = (
  { node, lsn = 0, starts }: NodeHello,
  known: Lsn,
  writer?: string,
): Refusal | undefined => {
  const isOther = writer !== undefined && (writerOf(starts, known) ?? writer) !== writer;
  if (lsn >= known && !isOther) return undefined;
  const sign =
    lsn < known
      ? `has a log up to record ${lsn}, and had one up to ${known}`
      : `has another record ${known} than it had`;
  return forgetful(
    `node ${quoted(node)} ${sign}: its folder is an older copy, or was cut; bring the newest one back, or start it on an empty ` +
      "folder with --replace, if its protocol can catch up",
  );
};

const forgetful = (why: string): Refusal => ({ code: "incarnation", why, forgot: true });
const refusal = (code: RefusalCode, why: string): Refusal => ({ code, why });
const quoted = (name: string): string => JSON.stringify(name);
