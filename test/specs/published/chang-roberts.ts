// Ring election as ChangRoberts.tla of tlaplus/Examples models it: the ids ascend along the ring, the least one wins, and any nodes
// may start. In specs/consensus/leader-election/ring.ts the highest one wins, and tells the others.
import {
  boolean,
  instance,
  mapOf,
  oneOf,
  range,
  record,
  setOf,
  spec,
  subsets,
} from "../../../specs/language/index.ts";

const changRoberts = ({ nodes }: { nodes: number }) => {
  const Node = range(1, nodes);
  const next = (n: number) => (n === nodes ? 1 : n + 1);

  return spec({
    name: "chang-roberts",
    state: {
      node: mapOf(
        Node,
        record({
          started: boolean,
          initiator: boolean,
          state: oneOf("candidate", "lost", "won"),
          messages: setOf(Node),
        }),
      ),
    },
    init: {
      params: { initiators: subsets(Node) },
      state: ({ initiators }) => ({
        node: (n) => {
          const initiator = initiators.includes(n);
          return {
            started: false,
            initiator,
            state: initiator ? "candidate" : "lost",
            messages: [],
          };
        },
      }),
    },
    actions: {
      start: {
        params: { n: Node },
        guard: (s, { n }) => !s.node[n].started,
        effect: (s, { n }) => {
          s.node[n].started = true;
          if (s.node[n].initiator) s.node[next(n)].messages.add(n);
        },
      },
      receive: {
        params: { n: Node, id: { of: Node, from: (s, { n }) => [...s.node[n].messages] } },
        guard: (s, { n }) => s.node[n].started,
        effect: (s, { n, id }) => {
          s.node[n].messages.remove(id);
          if (s.node[n].state !== "lost" && id === n) s.node[n].state = "won";
          else if (s.node[n].state === "lost" || id < n) {
            s.node[n].state = "lost";
            s.node[next(n)].messages.add(id);
          }
        },
      },
    },
    invariants: {
      leastWins: (s) =>
        Node.every(
          (n) =>
            s.node[n].state !== "won" ||
            Node.every(
              (m) => m === n || (s.node[m].state === "lost" && (!s.node[m].initiator || m > n)),
            ),
        ),
    },
    witnesses: { elected: (s) => Node.some((n) => s.node[n].state === "won") },
    terminal: (s) => Node.every((n) => s.node[n].started && s.node[n].messages.size === 0),
  });
};

export const threeNodes = instance(changRoberts, { nodes: 3 });
