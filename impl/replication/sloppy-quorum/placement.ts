// Which nodes keep a key: so many in each data centre, by a ring for each.
import { type HashRing, hashRing } from "../../partitioning/consistent-hashing.ts";

export interface Placement {
  readonly centreOf: (node: string) => string;
  /** In all data centres. */
  readonly replicasOf: (key: string) => readonly string[];
  /** Who can stand in for a replica: the other nodes of its data centre, those next on the ring first. */
  readonly standInsFor: (key: string, replica: string) => readonly string[];
}

interface Config {
  readonly nodes: readonly string[];
  readonly copies: number;
  readonly centres: string;
}

const buildPlacement = ({ nodes, copies, centres }: Config): Placement => {
  const named = new Map(centres.split(",").map((one) => one.split("=") as [string, string]));
  const centreOf = (node: string): string => named.get(node) ?? "";
  const rings = new Map<string, HashRing>(
    [...new Set(nodes.map(centreOf))].map((centre) => [
      centre,
      hashRing(nodes.filter((node) => centreOf(node) === centre)),
    ]),
  );
  return {
    centreOf,
    replicasOf: (key) => [...rings.values()].flatMap((ring) => ring.replicasOf(key, copies)),
    standInsFor: (key, replica) =>
      rings.get(centreOf(replica))?.replicasOf(key, nodes.length).slice(copies) ?? [],
  };
};

/** Rings take time to make, and a process has hardly more than one configuration. */
let cached: { readonly of: string; readonly placement: Placement } | undefined;

export const getPlacement = ({ nodes, copies, centres }: Config): Placement => {
  const of = JSON.stringify([nodes, copies, centres]);
  if (cached?.of !== of)
    cached = { of, placement: buildPlacement({ nodes: [...nodes], copies, centres }) };
  return cached.placement;
};
