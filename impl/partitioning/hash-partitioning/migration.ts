// Migrates a slot, one key at a time. The old owner resends each message until the new owner
// replies, so a migration survives crashes of both.
import type { Handlers } from "../../kit/protocol.ts";
import {
  getRows,
  getSlotStatus,
  type HashPartitioningState,
  type hashPartitioningSchema,
  type PartitionNode,
} from "./schema.ts";

/** Sends, or resends, the slot's messages that have no reply yet. */
export const sendPending = (node: PartitionNode, slot: number): void => {
  const { state } = node;
  const { owner, move, transfer } = getSlotStatus(state, slot);
  node.sendAll(state.untold[slot] ?? [], { type: "Owner", slot, move, owner });
  if (transfer === null) return;
  const { role, peer, count, key } = transfer;
  if (role === "offers") node.send(peer, { type: "Import", slot, move: move + 1 });
  if (role !== "exports") return;
  const partition = key === null ? null : { key, rows: getRows(state, key) };
  node.send(peer, { type: "Key", slot, move: move + 1, count, partition });
};

export const announceOwnership = (node: PartitionNode, slot: number): void => {
  node.state.untold[slot] = node.config.nodes.filter((id) => id !== node.self);
  sendPending(node, slot);
};

/** Records a newer owner of the slot. At the old owner, this ends the migration. */
const recordOwner = (node: PartitionNode, slot: number, owner: string, move: number): void => {
  if (move <= getSlotStatus(node.state, slot).move) return;
  node.append({ type: "Place", slot, place: { owner, move, transfer: null } });
  delete node.state.untold[slot];
};

export const migrationHandlers: Handlers<
  typeof hashPartitioningSchema,
  HashPartitioningState
>["receive"] = {
  // The new owner.
  Import: (node, { slot, move }, from) => {
    recordOwner(node, slot, from, move - 1);
    const status = getSlotStatus(node.state, slot);
    if (status.move >= move) return;
    if (status.transfer === null)
      node.append({
        type: "Place",
        slot,
        place: { ...status, transfer: { role: "imports", peer: from, count: 0, key: null } },
      });
    node.send(from, { type: "Imported", slot, move, count: 0 });
  },
  Key: (node, { slot, move, count, partition }, from) => {
    const { owner, move: last, transfer } = getSlotStatus(node.state, slot);
    if (transfer === null || move !== last + 1)
      return node.send(from, { type: "Owner", slot, move: last, owner });
    if (partition === null) {
      recordOwner(node, slot, node.self, move);
      return announceOwnership(node, slot);
    }
    // Do not store a duplicate: the key may have been written here since it first arrived.
    if (count === transfer.count)
      node.append({
        type: "Place",
        slot,
        place: { owner, move: last, transfer: { ...transfer, count: count + 1 } },
        partition,
      });
    node.send(from, { type: "Imported", slot, move, count: count + 1 });
  },

  // The old owner.
  Imported: (node, { slot, move, count }) => {
    const status = getSlotStatus(node.state, slot);
    const { transfer } = status;
    if (
      transfer === null ||
      move !== status.move + 1 ||
      (transfer.role === "exports" && count <= transfer.count)
    )
      return;
    const key =
      Object.keys(node.state.keys[slot] ?? {}).find((candidate) => candidate !== transfer.key) ??
      null;
    const deletion = transfer.key !== null && { partition: { key: transfer.key, rows: [] } };
    node.append({
      type: "Place",
      slot,
      place: { ...status, transfer: { ...transfer, role: "exports", count, key } },
      ...deletion,
    });
    sendPending(node, slot);
  },

  // All nodes.
  Owner: (node, { slot, move, owner }, from) => {
    recordOwner(node, slot, owner, move);
    node.send(from, { type: "Noted", slot, move });
  },
  Noted: ({ state }, { slot, move }, from) => {
    if (slot in state.untold && move === getSlotStatus(state, slot).move)
      state.untold[slot] = state.untold[slot].filter((id) => id !== from);
  },
};
