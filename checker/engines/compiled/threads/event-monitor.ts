import type { KernelListener } from "../kernel/listener.ts";
import { discardArrays } from "../state/accessors/array-accessors.ts";
import type { ExpansionError } from "./worker-pool.ts";

/** Hears of what is unusual in a window, and keeps no more than that: the search itself will come to it again, alone. */
export class EventMonitor {
  hasEvent = false;
  readonly errors: ExpansionError[] = [];
  readonly #note = (): void => {
    this.hasEvent = true;
  };
  readonly listener: KernelListener = {
    invariantViolated: this.#note,
    stepViolated: this.#note,
    outsideViolated: this.#note,
    deadlocked: this.#note,
    witnessed: this.#note,
    record: () => {},
  };

  /** Whether something unusual happens meanwhile. An error is unusual, and is kept with the state that it is met by. */
  detect(run: () => void, by: number): boolean {
    this.hasEvent = false;
    try {
      run();
    } catch (error) {
      discardArrays();
      this.hasEvent = true;
      this.errors.push({ state: by, error });
    }
    return this.hasEvent;
  }
}
