// Logs that are read side by side: of each, what was taken and may be given back, and what comes next.
import type { LogEntry } from "./read-log.ts";

export class NodeLog {
  /** From the first that may be given back. */
  private entries: LogEntry[] = [];
  private position = 0;

  get next(): LogEntry | undefined {
    return this.entries[this.position];
  }

  /** How many come next and are known already. */
  get buffered(): number {
    return this.entries.length - this.position;
  }

  /** How many were taken, since the last that cannot be given back. */
  get taken(): number {
    return this.position;
  }

  add(logged: LogEntry): void {
    this.entries.push(logged);
  }
  take(): void {
    this.position++;
  }
  undoTake(): void {
    this.position--;
  }
  /** The first so many stay taken. */
  commit(count: number): void {
    this.entries = this.entries.slice(count);
    this.position -= count;
  }
}

export interface LogSet {
  readonly logs: readonly NodeLog[];
  /** Whether it must read on before it is known what comes next. */
  readonly needsFill: boolean;
  readonly fill: () => Promise<void>;
}

/** A file for each node. */
export const combineFiles = (files: readonly AsyncGenerator<readonly LogEntry[]>[]): LogSet => {
  const logs = files.map(() => new NodeLog());
  const open = new Set(logs.keys());
  const read = async (i: number) => {
    while (open.has(i) && logs[i].buffered === 0) {
      const { done, value } = await files[i].next();
      if (done) open.delete(i);
      else for (const logged of value) logs[i].add(logged);
    }
  };
  return {
    logs,
    get needsFill() {
      for (const i of open) if (logs[i].buffered === 0) return true;
      return false;
    },
    fill: async () => {
      await Promise.all([...open].map(read));
    },
  };
};

/** How many lines of a file are looked at together: so late may a line of one node be, compared with those of others. */
export const READ_AHEAD_LINES = 10_000;

/** One file with the lines of all nodes. */
export const splitByNode = (file: AsyncGenerator<readonly LogEntry[]>): LogSet => {
  const logs: NodeLog[] = [];
  const byNode = new Map<unknown, NodeLog>();
  let isOpen = true;
  const read = async () => {
    while (isOpen && known() < READ_AHEAD_LINES) {
      const { done, value } = await file.next();
      if (done) isOpen = false;
      else for (const logged of value) logOf(logged.event.node).add(logged);
    }
  };
  const logOf = (node: unknown): NodeLog => {
    const found = byNode.get(node);
    if (found) return found;
    const log = new NodeLog();
    byNode.set(node, log);
    logs.push(log);
    return log;
  };
  const known = () => logs.reduce((sum, log) => sum + log.buffered, 0);
  return {
    logs,
    get needsFill() {
      return isOpen && known() < READ_AHEAD_LINES / 2;
    },
    fill: read,
  };
};
