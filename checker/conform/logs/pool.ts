// Logs that are read side by side: of each, what was taken and may be given back, and what comes next.
import type { Logged } from "./log-event.ts";

export class Log {
  /** From the first that may be given back. */
  private entries: Logged[] = [];
  private position = 0;

  get next(): Logged | undefined {
    return this.entries[this.position];
  }

  /** How many come next and are known already. */
  get known(): number {
    return this.entries.length - this.position;
  }

  /** How many were taken, since the last that cannot be given back. */
  get taken(): number {
    return this.position;
  }

  add(logged: Logged): void {
    this.entries.push(logged);
  }
  take(): void {
    this.position++;
  }
  giveBack(): void {
    this.position--;
  }
  /** The first so many stay taken. */
  settle(count: number): void {
    this.entries = this.entries.slice(count);
    this.position -= count;
  }
}

export interface Pool {
  readonly logs: readonly Log[];
  /** Whether it must read on before it is known what comes next. */
  readonly isShort: boolean;
  readonly fill: () => Promise<void>;
}

/** A file for each node. */
export const filesPool = (files: readonly AsyncGenerator<readonly Logged[]>[]): Pool => {
  const logs = files.map(() => new Log());
  const open = new Set(logs.keys());
  const read = async (i: number) => {
    while (open.has(i) && logs[i].known === 0) {
      const { done, value } = await files[i].next();
      if (done) open.delete(i);
      else for (const logged of value) logs[i].add(logged);
    }
  };
  return {
    logs,
    get isShort() {
      for (const i of open) if (logs[i].known === 0) return true;
      return false;
    },
    fill: async () => {
      await Promise.all([...open].map(read));
    },
  };
};

/** How many lines of a file are looked at together: so late may a line of one node be, compared with those of others. */
export const AHEAD = 10_000;

/** One file with the lines of all nodes. */
export const nodesPool = (file: AsyncGenerator<readonly Logged[]>): Pool => {
  const logs: Log[] = [];
  const byNode = new Map<unknown, Log>();
  let isOpen = true;
  const read = async () => {
    while (isOpen && known() < AHEAD) {
      const { done, value } = await file.next();
      if (done) isOpen = false;
      else for (const logged of value) logOf(logged.event.node).add(logged);
    }
  };
  const logOf = (node: unknown): Log => {
    const found = byNode.get(node);
    if (found) return found;
    const log = new Log();
    byNode.set(node, log);
    logs.push(log);
    return log;
  };
  const known = () => logs.reduce((sum, log) => sum + log.known, 0);
  return {
    logs,
    get isShort() {
      return isOpen && known() < AHEAD / 2;
    },
    fill: read,
  };
};
