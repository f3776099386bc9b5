/**
 * Zab's leader change on disk: the history and the epoch are two separate writes, and their order matters.
 *
 * In zab.ts, as in the paper, a server adopts a new leader's history and epoch in one step. ZooKeeper keeps them in different
 * files, so a server can crash in between. The history must be written first, because the next election takes the epoch as
 * proof that the server has it. A proposal that the old leader sent to only a minority may or may not survive the change.
 *
 * Source:     As for zab.ts; ZOOKEEPER-4643 and ZOOKEEPER-4646 for the order of the writes and the acknowledgement.
 * Simplified: The whole history is one write. A crash between the writes is a pause, during which a later leader may appear.
 */
import { type Id, type Read, spec } from "../../language/index.ts";
import { isPrefix } from "../../prefixes.ts";
import { quorumsOf } from "../../quorums.ts";
import { initOf, variantOf } from "../../variant.ts";
import { isSame, plainZab, type Zab } from "./zab.ts";

export const zab = (constants: Zab) => {
  const plain = plainZab(constants);
  const { newEpoch, ackEpoch, newLeader, ackLeader, ...broadcast } = plain.actions;
  const { ackLeader: eachServerUp, ...fairness } = plain.fairness!;
  const { messages } = plain.state;
  const Server = plain.state.server.keys;
  const { byQuorum } = quorumsOf(Server);
  type History = Read<typeof plain.state>["server"][Id<"server">]["history"];

  const areEqual = (one: History, other: History) => one.length === other.length && isPrefix(one, other, isSame);

  const inTwoWrites = spec({
    name: "zab",

    state: plain.state,

    symmetric: [Server],

    init: initOf(plain),

    actions: {
      newEpoch,
      ackEpoch,
      newLeader,

      // Synchronization, which writes to disk twice.

      writeHistory: {
        params: { server: Server, m: messages.any("NewLeader") },
        by: "server",
        guard: { ...ackLeader.guard, differs: (s, { server, m }) => !areEqual(m.history, s.server[server].history) },
        effect: (s, { server, m }) => {
          s.server[server].history = [...m.history];
        },
      },

      writeEpoch: {
        params: { server: Server, m: messages.any("NewLeader") },
        by: "server",
        guard: { ...ackLeader.guard, hasHistory: (s, { server, m }) => areEqual(m.history, s.server[server].history) },
        effect: (s, { server, m }) => {
          s.server[server].currentEpoch = m.epoch;
          s.messages.add({ type: "AckLeader", epoch: m.epoch, from: server });
        },
      },

      ...broadcast,
    },

    fairness: { ...fairness, writeHistory: eachServerUp!, writeEpoch: eachServerUp! },

    witnesses: {
      /** The new leader delivers a transaction of the old leader that only a minority had stored. */
      takenOver: (s) =>
        s.messages.where({ type: "Ack", epoch: 0 }).length === 1 && Server.some((one) => s.server[one].delivered.length > 0),

      /** A transaction that only a minority had stored is lost. This is allowed, because it was never delivered. */
      dropped: (s) =>
        s.messages.has({ type: "NewLeader", epoch: 1, history: [] }) &&
        byQuorum((from) => s.messages.has({ type: "AckLeader", epoch: 1, from })) &&
        Server.every((one) => s.server[one].history.length === 0) &&
        s.messages.where({ type: "Ack", epoch: 0 }).length > 0,
    },
  });

  return variantOf(plain, inTwoWrites);
};
