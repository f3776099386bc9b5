// Operations by request and by key, so that no step of a server looks at all of them.
import type { Operation, Replica } from "./state.ts";

type RequestKey = Pick<Operation, "session" | "seq">;
type Operations = Replica["operations"];

/** Edits the table, and keeps indices of it. */
export class OperationIndex {
  readonly #all: Operations;
  readonly #bySession = new Map<string, Map<number, number>>();
  /** Made when it is first needed: only `cas` does. */
  #byKey: Map<string, Set<number>> | undefined;
  size = 0;

  constructor(all: Operations = {}) {
    this.#all = all;
    for (const operation of Object.values(all)) this.#add(operation);
  }

  of({ session, seq }: RequestKey): Operation | undefined {
    const number = this.#bySession.get(session)?.get(seq);
    return number === undefined ? undefined : this.#all[number];
  }

  /** The oldest first. */
  on(key: string): Operation[] {
    if (this.#byKey === undefined) {
      this.#byKey = new Map();
      for (const operation of Object.values(this.#all)) this.#addKey(operation);
    }
    return Array.from(this.#byKey.get(key) ?? [], (number) => this.#all[number]);
  }

  keep(operation: Operation): void {
    if (this.#all[operation.number] === undefined) this.#add(operation);
    this.#all[operation.number] = operation;
  }

  forget({ number, session, seq, command: { key } }: Operation): void {
    if (this.#all[number] === undefined) return;
    delete this.#all[number];
    this.size--;
    removeFromIndex(this.#bySession, session, seq);
    if (this.#byKey) removeFromIndex(this.#byKey, key, number);
  }

  #add(operation: Operation): void {
    const { number, session, seq } = operation;
    this.size++;
    this.#bySession.set(session, (this.#bySession.get(session) ?? new Map()).set(seq, number));
    this.#addKey(operation);
  }

  #addKey({ number, command: { key } }: Operation): void {
    this.#byKey?.set(key, (this.#byKey.get(key) ?? new Set<number>()).add(number));
  }
}

const removeFromIndex = (
  index: Map<string, Map<number, number> | Set<number>>,
  name: string,
  number: number,
): void => {
  const numbers = index.get(name);
  if (numbers?.delete(number) && numbers.size === 0) index.delete(name);
};

const indices = new WeakMap<Operations, OperationIndex>();

/** A state is plain data, so the indices stand beside it. In a search each step has a table of its own, and makes them anew. */
export const getOperationIndex = ({ operations }: Replica): OperationIndex => {
  const known = indices.get(operations);
  if (known) return known;
  const made = new OperationIndex(operations);
  indices.set(operations, made);
  return made;
};
