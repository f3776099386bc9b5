/**
 * A Merkle tree over a store's keys, with which two nodes find the keys that differ without sending
 * all of them. They compare the digests of the root's children, and descend only where those
 * differ.
 *
 * A leaf covers the keys whose hash begins with its path, and an inner node covers its children. A
 * digest is the XOR of its keys' digests, so an update costs one step for each level. The hash does
 * not resist deliberate collisions.
 *
 * Source: Merkle, "A Digital Signature Based on a Conventional Encryption Function", CRYPTO 1987,
 *         for the tree; DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store", SOSP
 *         2007, section 4.7, for its use.
 */
import { fingerprintText } from "../runtime/fnv1a.ts";

/** Number of levels below the root. */
const DEPTH = 3;
const DIGITS = [..."0123456789abcdef"];

/** 64-bit digests by path, which is a string of hex digits. Empty subtrees have no entry. */
export type DigestTree = Record<string, [number, number]>;

export const getLeafPath = (key: string): string => fingerprintText(key).slice(0, DEPTH);
export const isLeaf = (path: string): boolean => path.length === DEPTH;

/** Updates the tree after a key's content has changed. Undefined means that the key is absent. */
export const updateDigests = (
  tree: DigestTree,
  key: string,
  before: string | undefined,
  after: string | undefined,
): void => {
  for (const content of [before, after]) {
    if (content === undefined) continue;
    const digest = fingerprintText(JSON.stringify([key, content]));
    const leaf = getLeafPath(key);
    for (let length = 0; length <= DEPTH; length++)
      toggleDigest(tree, leaf.slice(0, length), digest);
  }
};

/** XORs a digest into a tree node, so a second call removes it again. */
const toggleDigest = (tree: DigestTree, path: string, digest: string): void => {
  const [high, low] = tree[path] ?? [0, 0];
  const sum: [number, number] = [
    high ^ Number.parseInt(digest.slice(0, 8), 16),
    low ^ Number.parseInt(digest.slice(8), 16),
  ];
  if (sum[0] === 0 && sum[1] === 0) delete tree[path];
  else tree[path] = sum;
};

/** Returns the digests of a tree node's children, by digit. */
export const getChildDigests = (tree: DigestTree, path: string): Record<string, string> =>
  Object.fromEntries(
    DIGITS.flatMap((digit) => (tree[path + digit] ? [[digit, tree[path + digit].join()]] : [])),
  );

/** Returns the paths of the children whose digests differ from `theirs`. */
export const findDifferingChildren = (
  tree: DigestTree,
  path: string,
  theirs: Readonly<Record<string, string>>,
): string[] => {
  const own = getChildDigests(tree, path);
  return DIGITS.filter((digit) => own[digit] !== theirs[digit]).map((digit) => path + digit);
};
