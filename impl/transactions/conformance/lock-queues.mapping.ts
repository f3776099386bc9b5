// A model of exclusive locks that are granted in the order of the requests. It shares no code with
// the lock manager, and remembers every wait-for edge that has existed.

export class LockQueues {
  /** For each key, its holder followed by the transactions that wait. */
  private readonly queues = new Map<string, readonly string[]>();
  /** For each transaction, those that have been ahead of it in a queue. */
  private readonly pastEdges = new Map<string, Set<string>>();

  get(key: string): readonly string[] {
    return this.queues.get(key) ?? [];
  }

  /** Adds a transaction to a key's queue, unless it is there already. */
  join(key: string, transaction: string): void {
    const queue = this.get(key);
    if (queue.includes(transaction)) return;
    this.pastEdges.set(transaction, new Set([...this.listPastEdges(transaction), ...queue]));
    this.queues.set(key, [...queue, transaction]);
  }

  leave(key: string, transaction: string): void {
    this.queues.set(
      key,
      this.get(key).filter((other) => other !== transaction),
    );
  }

  /** Returns the holder of the lock that a transaction waits for. */
  findBlocker(transaction: string): string | undefined {
    return [...this.queues.values()].find((queue) => queue.indexOf(transaction) > 0)?.[0];
  }

  listPastEdges(transaction: string): string[] {
    return [...(this.pastEdges.get(transaction) ?? [])];
  }

  /** Whether past edges lead from one transaction to another, through smaller names only. */
  hasPastPath(from: string, to: string): boolean {
    const reached = new Set(this.listPastEdges(from));
    for (const next of reached)
      if (next < from) for (const further of this.listPastEdges(next)) reached.add(further);
    return reached.has(to);
  }
}
