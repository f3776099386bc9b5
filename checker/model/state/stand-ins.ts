// The objects that the merged engine shows a spec in place of its networks. Any question about one,
// even for its prototype, counts as a read of the network. So code that examines a spec's values
// must recognize them without asking.

const standIns = new WeakSet<object>();

export const markStandIn = (standIn: object): object => {
  standIns.add(standIn);
  return standIn;
};

export const isStandIn = (value: unknown): boolean => standIns.has(value as object);
