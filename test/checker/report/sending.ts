// A spec whose counterexample has one received message, one lost one, and the rest in flight.
import {
  ids,
  loses,
  mapOf,
  range,
  record,
  spec,
  unordered,
} from "../../../specs/language/index.ts";

export const sending = ({ node, messages }: { node: string; messages: number }) => {
  const Node = ids(node, 2);
  const [one, other] = Node.values;
  const network = unordered({ between: Node, messages: { Add: {} }, atMost: messages });
  return spec({
    name: "sending",
    state: {
      node: mapOf(Node, record({ sent: range(0, messages), got: range(0, messages) })),
      network,
    },
    init: { node: { sent: 0, got: 0 }, network: [] },
    actions: {
      send: {
        guard: (s) => s.node[one].sent < messages,
        effect: (s) => {
          s.node[one].sent++;
          s.network.send({ type: "Add", from: one, to: other });
        },
      },
      add: {
        params: { m: network.any("Add") },
        effect: (s, { m }) => {
          s.node[other].got++;
          s.network.consume(m);
        },
      },
      lose: loses(network),
    },
    invariants: {
      allArrive: (s) =>
        !(
          s.node[one].sent === messages &&
          s.node[other].got === 1 &&
          s.network.size === messages - 2
        ),
    },
  });
};
