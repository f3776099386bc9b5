// The event queue of the simulator. Virtual time jumps from one scheduled task to the next.

interface ScheduledTask {
  readonly at: number;
  /** Breaks ties: tasks that are due at the same time run in the order they were added. */
  readonly order: number;
  readonly run: () => void;
}

/** A binary min-heap of tasks, ordered by due time. */
export class Scheduler {
  /** Virtual milliseconds since the start. */
  now = 0;
  private readonly heap: ScheduledTask[] = [];
  private added = 0;

  after(milliseconds: number, run: () => void): void {
    const task = { at: this.now + milliseconds, order: this.added++, run };
    const { heap } = this;
    let i = heap.length;
    for (; i > 0; i = (i - 1) >> 1) {
      const parent = heap[(i - 1) >> 1];
      if (!isSooner(task, parent)) break;
      heap[i] = parent;
    }
    heap[i] = task;
  }

  /** Runs the next task. Returns false if there is none, or it is due later than `until`. */
  advance(until: number): boolean {
    const { heap } = this;
    if (heap.length === 0 || heap[0].at > until) return false;
    const [task] = heap;
    const last = heap.pop() as ScheduledTask;
    if (heap.length > 0) this.moveDown(last);
    this.now = task.at;
    task.run();
    return true;
  }

  private moveDown(task: ScheduledTask): void {
    const { heap } = this;
    let i = 0;
    for (let child = 1; child < heap.length; child = 2 * i + 1) {
      if (child + 1 < heap.length && isSooner(heap[child + 1], heap[child])) child++;
      if (!isSooner(heap[child], task)) break;
      heap[i] = heap[child];
      i = child;
    }
    heap[i] = task;
  }
}

const isSooner = (a: ScheduledTask, b: ScheduledTask): boolean =>
  a.at < b.at || (a.at === b.at && a.order < b.order);
