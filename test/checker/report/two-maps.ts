// A spec that keeps each node's state in two maps. The second node saves its vote and announces it.
import {
  boolean,
  ids,
  instance,
  mapOf,
  record,
  spec,
  unordered,
} from "../../../specs/language/index.ts";

const Node = ids("node", 2);
const [first, second] = Node.values;
const network = unordered({ between: Node, messages: { Vote: {} }, atMost: 2 });

export const twoMaps = instance(
  () =>
    spec({
      name: "two-maps",
      state: {
        memory: mapOf(Node, record({ voted: boolean })),
        disk: mapOf(Node, record({ voted: boolean })),
        network,
      },
      init: { memory: { voted: false }, disk: { voted: false }, network: [] },
      actions: {
        vote: {
          params: { candidate: Node },
          guard: (s, { candidate }) => candidate === first && !s.disk[second].voted,
          effect: (s, { candidate }) => {
            s.memory[second].voted = true;
            s.disk[second].voted = true;
            s.network.send({ type: "Vote", from: second, to: candidate });
          },
        },
        agree: {
          params: { m: network.any("Vote") },
          effect: (s, { m }) => {
            s.network.consume(m);
            s.disk[m.to].voted = true;
          },
        },
      },
      invariants: { remembers: (s) => Node.every((n) => !s.disk[n].voted || s.memory[n].voted) },
    }),
  {},
);
