// Checks the types of `running`. The type check is the test; nothing here runs.
import { boolean, ids, mapOf, record, spec, unordered } from "../../specs/language/index.ts";

const Node = ids("node", 2);
const network = unordered({ between: Node, messages: { Ping: {} }, atMost: 1 });
const state = { node: mapOf(Node, record({ up: boolean })), network, flag: boolean };
const init = { node: { up: true }, network: [], flag: false };
const actions = { wait: { evenIfDown: true, effect: () => {} } };

export const discarding = spec({
  name: "discarding",
  state,
  init,
  running: { node: (n) => n.up },
  actions,
  steps: {
    onlyWhileDown: (before, _after, { name, args }) => name !== "networkDiscards" || !before.node[args.m.to].up,
  },
});

export const plain = spec({
  name: "plain",
  state,
  init,
  actions,
  // @ts-expect-error: only a spec with `running` has this action.
  steps: { none: (_before, _after, { name }) => name !== "networkDiscards" },
});

// @ts-expect-error: a process has no such field.
spec({ name: "field", state, init, actions, running: { node: (n) => n.alive } });
// @ts-expect-error: the variable is no map.
spec({ name: "scalar", state, init, actions, running: { flag: () => true } });
// @ts-expect-error: there is no such variable.
spec({ name: "unknown", state, init, actions, running: { nodes: () => true } });
