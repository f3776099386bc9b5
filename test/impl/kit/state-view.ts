// Reuses a mapping for a protocol whose nodes keep the same state in another form.

import type { Cluster, ClusterEvent } from "../../../impl/runtime/cluster.ts";
import type { Protocol } from "../../../impl/runtime/core.ts";
import type { AnySpec, Mapping } from "../../../specs/language/index.ts";

/** Adapts a mapping, by converting each node's state with `toView` before the mapping sees it. */
export const mappingWithStateView = <D extends AnySpec, P extends Protocol, Q extends Protocol>(
  mapping: Mapping<D, Cluster<Q>, ClusterEvent<Q>>,
  toView: (state: P["state"]) => Q["state"],
): Mapping<D, Cluster<P>, ClusterEvent<P>> => {
  const convert = (cluster: Cluster<P>): Cluster<Q> => {
    const { nodes, network, requests, replies } = cluster;
    const hosts = Object.entries(nodes).map(([id, host]) => [
      id,
      host.up ? { ...host, core: toView(host.core) } : host,
    ]);
    return {
      nodes: Object.fromEntries(hosts),
      network,
      requests,
      replies,
    } as unknown as Cluster<Q>;
  };
  const actions = Object.entries(mapping.actions).map(([name, mapAction]) => [
    name,
    (args: never, before: Cluster<P>, after: Cluster<P>, step: never) =>
      mapAction(args, convert(before), convert(after), step),
  ]);
  return {
    ...mapping,
    view: (cluster) => mapping.view(convert(cluster)),
    actions: Object.fromEntries(actions),
  };
};
