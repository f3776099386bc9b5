// Slots move between three nodes. In the broken design, a bystander pairs a node's new epoch with a slot
// that the node has given away, and its update makes the new owner drop the slot.
// Source: issue 12344 of redis/redis.

import type { GuardState, Write } from "../../../specs/language/index.ts";
import {
  boolean,
  eventuallyAlways,
  instance,
  loses,
  mapOf,
  oneOf,
  ordered,
  range,
  record,
  setOf,
  spec,
} from "../../../specs/language/index.ts";

export const slotMigration = (c: { fixed: boolean }) => {
  const Node = range(0, 2);
  const Slot = range(0, 1);
  const Epoch = range(0, 6);
  const [A, B, C] = [0, 1, 2];
  // The operator moves slot 0 from A to B, and then slot 1 from C to A.
  const moves = [
    { slot: 0, source: A, target: B },
    { slot: 1, source: C, target: A },
  ];
  // The cluster bus: a TCP connection for each direction, which may break.
  const network = ordered({
    between: Node,
    messages: {
      Ping: { currentEpoch: Epoch, configEpoch: Epoch, slots: setOf(Slot) },
      Update: { about: Node, configEpoch: Epoch, slots: setOf(Slot) },
    },
    atMost: 2,
    whenFull: "loseNewest",
    assumeRoom: true,
  });
  const state = {
    node: mapOf(
      Node,
      record({
        currentEpoch: Epoch,
        epochOf: mapOf(Node, Epoch),
        owner: mapOf(Slot, Node),
        unclaimed: mapOf(Slot, boolean),
        importing: mapOf(Slot, boolean),
        keys: mapOf(Slot, boolean),
      }),
    ),
    operator: record({
      move: range(0, 2),
      step: oneOf("import", "migrate", "assignTarget", "assignSource"),
    }),
    network,
  };
  const slotsOf = (s: GuardState<typeof state>, at: number, n: number) =>
    Slot.values.filter((j) => s.node[at].owner[j] === n && !s.node[at].unclaimed[j]);
  const bump = (s: Write<typeof state>, n: number) => {
    s.node[n].currentEpoch++;
    s.node[n].epochOf[n] = s.node[n].currentEpoch;
  };
  const learn = (
    s: Write<typeof state>,
    at: number,
    about: number,
    epoch: number,
    slots: { has(j: number): boolean },
  ) => {
    const me = s.node[at];
    for (const j of Slot.values) {
      if (!slots.has(j)) {
        if (c.fixed && me.owner[j] === about) me.unclaimed[j] = true;
      } else if (me.owner[j] === about) {
        me.unclaimed[j] = false;
      } else if (!me.importing[j] && (me.unclaimed[j] || me.epochOf[me.owner[j]] < epoch)) {
        if (me.owner[j] === at) me.keys[j] = false; // a node deletes the keys of a slot that it has lost
        me.owner[j] = about;
        me.unclaimed[j] = false;
      }
    }
  };
  const at = (step: string) => (s: GuardState<typeof state>) =>
    s.operator.move < 2 && s.operator.step === step;

  return spec({
    name: "slot-migration",
    state,
    init: {
      node: (n) => ({
        currentEpoch: 3,
        epochOf: (p: number) => p + 1,
        owner: (j: number) => moves[j].source,
        unclaimed: false,
        importing: false,
        keys: (j: number) => moves[j].source === n,
      }),
      operator: { move: 0, step: "import" },
      network: [],
    },
    actions: {
      setImporting: {
        guard: at("import"),
        effect: (s) => {
          const { slot, target } = moves[s.operator.move];
          s.node[target].importing[slot] = true;
          s.operator.step = "migrate";
        },
      },
      migrateKeys: {
        guard: at("migrate"),
        effect: (s) => {
          const { slot, source, target } = moves[s.operator.move];
          s.node[target].keys[slot] = s.node[source].keys[slot];
          s.node[source].keys[slot] = false;
          s.operator.step = "assignTarget";
        },
      },
      assignTarget: {
        guard: at("assignTarget"),
        effect: (s) => {
          const { slot, target } = moves[s.operator.move];
          const me = s.node[target];
          me.owner[slot] = target;
          me.importing[slot] = false;
          me.unclaimed[slot] = false;
          if (me.epochOf[target] !== me.currentEpoch) bump(s, target);
          s.operator.step = "assignSource";
        },
      },
      assignSource: {
        guard: at("assignSource"),
        effect: (s) => {
          const { slot, source, target } = moves[s.operator.move];
          s.node[source].owner[slot] = target;
          s.node[source].unclaimed[slot] = false;
          s.operator = { move: s.operator.move + 1, step: "import" };
        },
      },
      ping: {
        params: { n: Node, to: Node },
        guard: (s, { n, to }) =>
          n !== to && !s.network.some((m) => m.type === "Ping" && m.from === n && m.to === to),
        effect: (s, { n, to }) => {
          s.network.send({
            type: "Ping",
            from: n,
            to,
            currentEpoch: s.node[n].currentEpoch,
            configEpoch: s.node[n].epochOf[n],
            slots: new Set(slotsOf(s, n, n)),
          });
        },
      },
      receivePing: {
        params: { m: network.any("Ping") },
        effect: (s, { m }) => {
          s.network.consume(m);
          const me = s.node[m.to];
          me.currentEpoch = Math.max(me.currentEpoch, m.currentEpoch);
          me.epochOf[m.from] = Math.max(me.epochOf[m.from], m.configEpoch);
          learn(s, m.to, m.from, m.configEpoch, m.slots);
          const stale = Slot.values.find(
            (j) =>
              m.slots.has(j) &&
              me.owner[j] !== m.from &&
              !me.unclaimed[j] &&
              me.epochOf[me.owner[j]] > m.configEpoch,
          );
          if (stale !== undefined) {
            const about = me.owner[stale];
            s.network.send({
              type: "Update",
              from: m.to,
              to: m.from,
              about,
              configEpoch: me.epochOf[about],
              slots: new Set(slotsOf(s, m.to, about)),
            });
          }
          if (m.configEpoch === me.epochOf[m.to] && m.to < m.from) bump(s, m.to); // epoch collision
        },
      },
      receiveUpdate: {
        params: { m: network.any("Update") },
        effect: (s, { m }) => {
          s.network.consume(m);
          const me = s.node[m.to];
          if (me.epochOf[m.about] >= m.configEpoch) return;
          me.epochOf[m.about] = m.configEpoch;
          me.currentEpoch = Math.max(me.currentEpoch, m.configEpoch);
          learn(s, m.to, m.about, m.configEpoch, m.slots);
        },
      },
      lose: loses(network),
    },
    invariants: {
      keysKept: (s) => Slot.every((j) => Node.count((n) => s.node[n].keys[j]) === 1),
    },
    witnesses: {
      updateSent: (s) => s.network.some((m) => m.type === "Update"),
      bothMoved: (s) =>
        Node.every((n) => Slot.every((j) => s.node[n].owner[j] === moves[j].target)),
    },
    assumeProgress: true,
    liveness: {
      agree: eventuallyAlways((s) =>
        Node.every((n) => Slot.every((j) => s.node[n].owner[j] === moves[j].target)),
      ),
    },
  });
};

export const bug = instance(slotMigration, { fixed: false });
export const fix = instance(slotMigration, { fixed: true });
