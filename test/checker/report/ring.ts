import {
  ids,
  loses,
  mapOf,
  range,
  record,
  spec,
  unordered,
} from "../../../specs/language/index.ts";

/** Nodes that pass messages around a lossy ring. Its runs can be of any length. */
export const ring = ({ nodes }: { nodes: number }) => {
  const Node = ids("node", nodes);
  const next = new Map(Node.values.map((node, i) => [node, Node.values[(i + 1) % nodes]]));
  const network = unordered({
    between: Node,
    messages: { Pass: { turn: range(0, 9) } },
    atMost: nodes,
  });
  return spec({
    name: "ring",
    state: { node: mapOf(Node, record({ turn: range(0, 9) })), network },
    init: { node: { turn: 0 }, network: [] },
    actions: {
      send: {
        params: { n: Node },
        guard: (s) => s.network.size < nodes - 1,
        effect: (s, { n }) => {
          s.network.send({ type: "Pass", from: n, to: next.get(n)!, turn: s.node[n].turn });
        },
      },
      receive: {
        params: { m: network.any("Pass") },
        effect: (s, { m }) => {
          s.node[m.to].turn = (m.turn + 1) % 10;
          s.network.consume(m);
        },
      },
      lose: loses(network),
    },
    invariants: { small: (s) => Node.every((n) => s.node[n].turn <= 9) },
  });
};
