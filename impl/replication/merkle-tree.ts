/**
 * Digests of a store's keys in a tree, by which two nodes find the keys that differ without sending all of them. They compare the
 * digests of the root's children, and go on only below those that differ.
 *
 * A leaf's digest covers all keys whose hash begins with its path, and that of any other node covers its children. Digests are sums of
 * the keys' own, so that a change costs one step for each level.
 *
 * Source: Merkle, "A Digital Signature Based on a Conventional Encryption Function", CRYPTO 1987, for the tree; DeCandia et al.,
 *         "Dynamo: Amazon's Highly Available Key-value Store", SOSP 2007, section 4.7, for its use. The hash does not withstand somebody
 *         who looks for collisions.
 */
import { fingerprintText } from "../runtime/fnv1a.ts";

/** Levels below the root. */
const DEPTH = 3;
const DIGITS = [..."0123456789abcdef"];

/** By path, in hexadecimal digits. A node without keys has none. */
export type DigestTree = Record<string, [number, number]>;

/** The leaf of a key. */
export const getLeafPath = (key: string): string => fingerprintText(key).slice(0, DEPTH);
export const isLeaf = (path: string): boolean => path.length === DEPTH;

/** A key had the first content, and has the second one now; undefined stands for none. */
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

/** Exclusive or: what is added twice is gone. */
const toggleDigest = (tree: DigestTree, path: string, digest: string): void => {
  const [one, other] = tree[path] ?? [0, 0];
  const sum: [number, number] = [
    one ^ Number.parseInt(digest.slice(0, 8), 16),
    other ^ Number.parseInt(digest.slice(8), 16),
  ];
  if (sum[0] === 0 && sum[1] === 0) delete tree[path];
  else tree[path] = sum;
};

/** The digests of a node's children, by digit. */
export const getChildDigests = (tree: DigestTree, path: string): Record<string, string> =>
  Object.fromEntries(
    DIGITS.flatMap((digit) => (tree[path + digit] ? [[digit, tree[path + digit].join()]] : [])),
  );

/** The paths of the children that are not the same in another tree. */
export const findDifferingChildren = (
  tree: DigestTree,
  path: string,
  theirs: Readonly<Record<string, string>>,
): string[] => {
  const own = getChildDigests(tree, path);
  return DIGITS.filter((digit) => own[digit] !== theirs[digit]).map((digit) => path + digit);
};
