// Decides which nodes store a key. Each data centre has its own hash ring, and holds `copies`
// copies.

import {
  type HashRing,
  hashRing,
} from "../../partitioning/consistent-hashing/consistent-hashing.ts";
import type { FixedSettings } from "../../runtime/fixed-settings.ts";

export interface Placement {
  readonly centreOf: (node: string) => string;
  /** Returns the key's replicas in all data centres. */
  readonly replicasOf: (key: string) => readonly string[];
  /**
   * Returns the nodes that can stand in for a replica: the rest of its data centre, in ring order.
   */
  readonly standInsFor: (key: string, replica: string) => readonly string[];
}

interface Config {
  readonly nodes: readonly string[];
  readonly copies: number;
  readonly centres: string;
}

const buildPlacement = ({ nodes, copies, centres }: Config): Placement => {
  const centreByNode = new Map(centres.split(",").map((one) => one.split("=") as [string, string]));
  const centreOf = (node: string): string => centreByNode.get(node) ?? "";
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

/** Rings are slow to build, and a process rarely has more than one configuration. */
let cached: { readonly of: string; readonly placement: Placement } | undefined;

export const getPlacement = ({ nodes, copies, centres }: Config): Placement => {
  const of = JSON.stringify([nodes, copies, centres]);
  if (cached?.of !== of)
    cached = { of, placement: buildPlacement({ nodes: [...nodes], copies, centres }) };
  return cached.placement;
};

/** Returns the settings that decide the placement. No copy would move if they changed. */
export const fixPlacement = ({ copies, centres }: Config): FixedSettings => {
  const why = "Keys would get other replicas, and reads would miss what the old ones stored.";
  const sortedCentres = centres.split(",").sort().join() || "one data centre";
  return {
    "--copies": { value: String(copies), why, isAddedIfMissing: true },
    "--centres": { value: sortedCentres, why, isAddedIfMissing: true },
  };
};
