// A spec whose diagram is too wide for a laptop, unless the page makes it fit.
import {
  eventually,
  ids,
  mapOf,
  oneOf,
  range,
  record,
  spec,
  unordered,
} from "../../../specs/language/index.ts";

/** Six of the nodes act in turn. Each writes to the next, so the seventh is only addressed. */
export const wideCluster = ({ nodes }: { nodes: number }) => {
  const Node = ids("resourceManager", nodes);
  const network = unordered({
    between: Node,
    messages: { AppendEntriesRequest: { previousLogIndex: range(0, 6) } },
    atMost: 6,
  });
  return spec({
    name: "wide-cluster",
    state: {
      node: mapOf(
        Node,
        record({ replicationPhase: oneOf("awaitingLeader", "awaitingAcknowledgement") }),
      ),
      forwardedRequests: range(0, 6),
      network,
    },
    init: { node: { replicationPhase: "awaitingLeader" }, forwardedRequests: 0, network: [] },
    actions: {
      forwardAppendEntriesRequest: {
        params: { n: Node },
        guard: (s, { n }) => s.forwardedRequests < 6 && n === Node.values[s.forwardedRequests],
        effect: (s, { n }) => {
          const previousLogIndex = s.forwardedRequests++;
          const to = Node.values[s.forwardedRequests % nodes];
          s.node[n].replicationPhase = "awaitingAcknowledgement";
          s.network.send({ type: "AppendEntriesRequest", from: n, to, previousLogIndex });
        },
      },
    },
    invariants: { fewRequests: (s) => s.forwardedRequests < 6 },
    liveness: { forwards: eventually((s) => s.forwardedRequests > 0) },
  });
};
