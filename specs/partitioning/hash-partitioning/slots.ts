// Slot tables, which assign hash slots to nodes. With many more slots than nodes, load can be moved in small steps.

/** The owner of each slot. */
export type SlotTable<N> = readonly N[];

/** Gives a new node its share of the slots, taking each from the node that has the most. No other slot moves. */
export const addNode = <N>(table: SlotTable<N>, node: N): SlotTable<N> => {
  const owners = [...table];
  const slotsOf = new Map<N, number[]>();
  for (const [slot, owner] of owners.entries()) slotsOf.set(owner, [...(slotsOf.get(owner) ?? []), slot]);
  const share = Math.floor(owners.length / (slotsOf.size + 1));
  for (let taken = 0; taken < share; taken++) {
    const fullest = [...slotsOf.values()].reduce((most, slots) => (slots.length > most.length ? slots : most));
    owners[fullest.pop()!] = node;
  }
  return owners;
};
