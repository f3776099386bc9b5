// A slot moves key by key. The old owner repeats each message until the new one has answered, so a move outlasts crashes of both.
import type { Handlers } from "../../kit/protocol.ts";
import { type HashPartitioningState, placeOf, rowsOf, type Store, type words } from "./words.ts";

/** Sends what the slot waits to have answered. */
export const push = (node: Store, slot: number): void => {
  const { state } = node;
  const { owner, move, transfer } = placeOf(state, slot);
  node.sendAll(state.untold[slot] ?? [], { type: "Owner", slot, move, owner });
  if (transfer === null) return;
  const { role, peer, count, key } = transfer;
  if (role === "offers") node.send(peer, { type: "Import", slot, move: move + 1 });
  if (role !== "exports") return;
  const partition = key === null ? null : { key, rows: rowsOf(state, key) };
  node.send(peer, { type: "Key", slot, move: move + 1, count, partition });
};

export const announce = (node: Store, slot: number): void => {
  node.state.untold[slot] = node.config.nodes.filter((id) => id !== node.self);
  push(node, slot);
};

/** For the old owner this ends the move. */
const learn = (node: Store, slot: number, owner: string, move: number): void => {
  if (move <= placeOf(node.state, slot).move) return;
  node.append({ type: "Place", slot, place: { owner, move, transfer: null } });
  delete node.state.untold[slot];
};

export const moving: Handlers<typeof words, HashPartitioningState>["receive"] = {
  // The new owner.
  Import: (node, { slot, move }, from) => {
    learn(node, slot, from, move - 1);
    const place = placeOf(node.state, slot);
    if (place.move >= move) return;
    if (place.transfer === null)
      node.append({
        type: "Place",
        slot,
        place: { ...place, transfer: { role: "imports", peer: from, count: 0, key: null } },
      });
    node.send(from, { type: "Imported", slot, move, count: 0 });
  },
  Key: (node, { slot, move, count, partition }, from) => {
    const { owner, move: last, transfer } = placeOf(node.state, slot);
    if (transfer === null || move !== last + 1)
      return node.send(from, { type: "Owner", slot, move: last, owner });
    if (partition === null) {
      learn(node, slot, node.self, move);
      return announce(node, slot);
    }
    // A key that comes again may have been written here since.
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
    const place = placeOf(node.state, slot);
    const { transfer } = place;
    if (
      transfer === null ||
      move !== place.move + 1 ||
      (transfer.role === "exports" && count <= transfer.count)
    )
      return;
    const key =
      Object.keys(node.state.keys[slot] ?? {}).find((one) => one !== transfer.key) ?? null;
    const gone = transfer.key !== null && { partition: { key: transfer.key, rows: [] } };
    node.append({
      type: "Place",
      slot,
      place: { ...place, transfer: { ...transfer, role: "exports", count, key } },
      ...gone,
    });
    push(node, slot);
  },

  // All nodes.
  Owner: (node, { slot, move, owner }, from) => {
    learn(node, slot, owner, move);
    node.send(from, { type: "Noted", slot, move });
  },
  Noted: ({ state }, { slot, move }, from) => {
    if (slot in state.untold && move === placeOf(state, slot).move)
      state.untold[slot] = state.untold[slot].filter((id) => id !== from);
  },
};
