import type { AnySpec, Mapping } from "../../specs/language/index.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";
import type { Protocol } from "../runtime/core.ts";

/** A mapping of the same nodes, for one that looks at their states in another form. */
export const mappingWithStateView = <D extends AnySpec, P extends Protocol, Q extends Protocol>(
  mapping: Mapping<D, Cluster<Q>, ClusterEvent<Q>>,
  show: (state: P["state"]) => Q["state"],
): Mapping<D, Cluster<P>, ClusterEvent<P>> => {
  const seen = (cluster: Cluster<P>): Cluster<Q> => {
    const { nodes, network, requests, replies } = cluster;
    const hosts = Object.entries(nodes).map(([id, host]) => [
      id,
      host.up ? { ...host, core: show(host.core) } : host,
    ]);
    return {
      nodes: Object.fromEntries(hosts),
      network,
      requests,
      replies,
    } as unknown as Cluster<Q>;
  };
  const actions = Object.entries(mapping.actions).map(([name, hints]) => [
    name,
    (args: never, before: Cluster<P>, after: Cluster<P>, step: never) =>
      hints(args, seen(before), seen(after), step),
  ]);
  return {
    ...mapping,
    view: (cluster) => mapping.view(seen(cluster)),
    actions: Object.fromEntries(actions),
  };
};
