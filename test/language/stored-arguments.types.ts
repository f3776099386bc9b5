// Checked by the compiler only: an effect can store the lists and sets of a message, but not change them.
import { ids, listOf, mapOf, program, range, record, setOf, spec, unordered } from "../../specs/language/index.ts";

const Node = ids("node", 2);
const Log = listOf(record({ term: range(0, 1), acks: setOf(Node) }), { atMost: 1 });
const View = record({ seen: setOf(Node), order: listOf(Node, { atMost: 2 }) });
const network = unordered({ between: Node, messages: { Sync: { log: Log, view: View }, Ack: {} }, atMost: 1 });
const state = { node: mapOf(Node, record({ log: Log, view: View })), network };
const init = { node: { log: [], view: { seen: [], order: [] } }, network: [] };

spec({
  name: "adopt",
  state,
  init,
  actions: {
    receive: {
      params: { m: network.any(), log: Log },
      effect: (s, { m, log }) => {
        const me = s.node[m.to];
        me.log = log;
        if (m.type === "Ack") return;
        me.log = m.log;
        me.view = m.view;
        me.view.order = m.view.order;
        s.node[m.to] = { log: m.log, view: m.view };
        s.network.reply(m, { type: "Sync", log: m.log.slice(1), view: m.view });
        // @ts-expect-error: a message cannot be changed.
        m.log.pop();
        // @ts-expect-error: nor can its rows.
        m.log[0].term = 1;
        // @ts-expect-error: nor can their positions.
        m.log[0] = m.log[1];
        // @ts-expect-error: nor can its sets.
        m.view.seen.add(m.to);
        // @ts-expect-error: the list has other elements.
        me.log = m.view.order;
        // @ts-expect-error: there is no such field.
        me.log = m.lgo;
      },
    },
  },
});

program({
  name: "adopt",
  state,
  init,
  processes: (process) => ({
    replica: process({
      locals: { log: Log },
      loop: {
        receive: {
          choose: { m: network.any("Sync") },
          effect: (s, me) => {
            me.log = me.m.log;
            s.node[me.m.to].log = me.m.log;
          },
        },
      },
    }),
  }),
});
