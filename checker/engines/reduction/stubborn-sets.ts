// Which steps of a state suffice: the enabled members of a stubborn set (Valmari, "Stubborn sets for reduced state space generation", 1989).
//
// No run of transitions outside the set can enable a member, or fail to commute with an enabled one. So a run to something that is
// looked for either has a member, which can be taken first, or is still possible after any member.
import type { CaseOutcome, CaseTree } from "./case-tree.ts";
import type { Cells } from "./cells.ts";
import type { Proof } from "./proof.ts";

// Who can get into whose way, read off all cases. A member is a transition or a goal, by its index.

/** Members, by cell and by its value. */
type MemberTable = readonly (readonly (readonly number[])[])[];

/** A member is active only while the cell has one of these values. */
export interface EnablingCondition {
  readonly cell: number;
  readonly values: ReadonlySet<number>;
  /** Who can give the cell one of these values. */
  readonly providers: readonly number[];
}

export interface Conflicts {
  /** Who can change the cell while it has the value. */
  readonly changers: MemberTable;
  /** Who can be active, and read or write the cell, while it has the value. */
  readonly users: MemberTable;
  readonly needs: readonly (readonly EnablingCondition[])[];
}

/** Members are added in ascending order. */
const addMember = (members: number[], member: number): void => {
  if (members.at(-1) !== member) members.push(member);
};

export const computeConflicts = ({ all }: Cells, members: readonly CaseTree[]): Conflicts => {
  const table = () => all.map(({ size }) => Array.from({ length: size }, (): number[] => []));
  const [changers, users, providers] = [table(), table(), table()];
  members.forEach((cases, member) => {
    const write = (cell: number, from: number, to: number) => {
      addMember(users[cell][from], member);
      if (from === to) return;
      addMember(changers[cell][from], member);
      addMember(providers[cell][to], member);
    };
    cases.each((read, { isActive, writes }) => {
      if (!isActive) return;
      for (const [cell, value] of read) addMember(users[cell][value], member);
      for (const [cell, to] of writes)
        for (const from of read.has(cell) ? [read.get(cell)!] : users[cell].keys())
          write(cell, from, to);
    });
  });
  const needs = members.map((cases) =>
    [...findRequiredValues(cases)]
      .filter(([cell, values]) => values.size < all[cell].size)
      .map(([cell, values]) => ({
        cell,
        values,
        providers: [...new Set([...values].flatMap((value) => providers[cell][value]))],
      })),
  );
  return { changers, users, needs };
};

/** The cells that every active case reads, with the values that they have there. */
const findRequiredValues = (cases: CaseTree): ReadonlyMap<number, ReadonlySet<number>> => {
  let needed: Map<number, Set<number>> | undefined;
  cases.each((read, { isActive }) => {
    if (!isActive) return;
    needed ??= new Map([...read.keys()].map((cell) => [cell, new Set()]));
    for (const [cell, values] of needed) {
      if (read.has(cell)) values.add(read.get(cell)!);
      else needed.delete(cell);
    }
  });
  return needed ?? new Map();
};

/** In choosing how to keep a member disabled, an enabled member more counts as so many disabled ones. */
const ENABLED_COST = 100;

export class StubbornSets {
  readonly #proof: Proof;
  readonly #keepsDeadlocks: boolean;
  readonly #members: readonly CaseTree[];
  readonly #conflicts: Conflicts;
  /** Goals that were reached. They hold nothing back any more. */
  readonly #reached: Uint8Array;
  /** Of each member, the number of the last set that it was in. */
  readonly #marks: Float64Array;
  #set = 0;
  readonly #values: Int32Array;
  /** Of each member, in the state that was looked at last. */
  readonly outcomes: CaseOutcome[] = [];

  constructor(proof: Proof, keepsDeadlocks: boolean) {
    this.#proof = proof;
    this.#keepsDeadlocks = keepsDeadlocks;
    this.#members = [...proof.transitions.map(({ cases }) => cases), ...proof.goals];
    this.#conflicts = computeConflicts(proof.cells, this.#members);
    this.#reached = new Uint8Array(this.#members.length);
    this.#marks = new Float64Array(this.#members.length);
    this.#values = new Int32Array(proof.cells.all.length);
  }

  /** Looks at a state that the search has stored, and gives its enabled transitions. */
  findEnabled(words: Int32Array): number[] {
    const { cells, transitions } = this.#proof;
    for (let cell = 0; cell < cells.all.length; cell++)
      this.#values[cell] = cells.all[cell].read(words);
    const enabled: number[] = [];
    for (let member = 0; member < this.#members.length; member++) {
      this.outcomes[member] = this.#members[member].at(this.#values);
      if (!this.outcomes[member].isActive) continue;
      if (member < transitions.length) enabled.push(member);
      else this.#reached[member] = 1;
    }
    return enabled;
  }

  /** Of those, the ones that must be taken. */
  reduce(enabled: readonly number[]): readonly number[] {
    if (enabled.some((member) => this.outcomes[member].failure !== undefined)) return enabled;
    // A set with an earlier seed in it is hardly smaller than that seed's own.
    const barred = new Set(enabled.filter((member) => this.#isVisible(member)));
    let best = enabled;
    for (const seed of enabled) {
      if (best.length === 1) break;
      if (barred.has(seed) || !this.#leadsForward(seed)) continue;
      // A step of the protocol stays enabled, so no run outside the set ends in a deadlock.
      if (this.#keepsDeadlocks && this.#proof.transitions[seed].action.environment) continue;
      best = this.#grown(seed, barred, best.length) ?? best;
      barred.add(seed);
    }
    return best;
  }

  #isVisible(member: number): boolean {
    const { visible, transitions } = this.#proof;
    if (visible.transitions.has(transitions[member])) return true;
    return this.outcomes[member].writes.some(
      ([cell, value]) => value !== this.#values[cell] && visible.cells.has(cell),
    );
  }

  /**
   * The cycle proviso. States are ordered by the numbers of their cells' values, and each reduced state has a step to a greater one.
   * Such steps form no cycle, so they lead to a state in which all steps are taken: nothing is put off for ever.
   */
  #leadsForward(member: number): boolean {
    for (const [cell, value] of this.outcomes[member].writes)
      if (value !== this.#values[cell]) return value > this.#values[cell];
    return false;
  }

  /** The enabled members of a set around the seed, unless one is barred or they are too many. */
  #grown(seed: number, barred: ReadonlySet<number>, tooMany: number): number[] | undefined {
    this.#marks[seed] = ++this.#set;
    const [members, enabled] = [[seed], [seed]];
    for (const member of members) {
      for (const other of this.outcomes[member].isActive
        ? this.#rivals(member)
        : this.#enablers(member)) {
        if (this.#marks[other] === this.#set || this.#reached[other] === 1) continue;
        this.#marks[other] = this.#set;
        members.push(other);
        if (this.outcomes[other].isActive && (barred.has(other) || enabled.push(other) >= tooMany))
          return undefined;
      }
    }
    return enabled.sort((one, other) => one - other);
  }

  /** Whoever can change what the member reads here. */
  #disturbers(member: number): number[] {
    const reads: number[] = [];
    const found: number[] = [];
    this.#members[member].at(this.#values, reads);
    for (const cell of reads)
      for (const other of this.#conflicts.changers[cell][this.#values[cell]]) found.push(other);
    return found;
  }

  /** Whoever may not commute with an enabled member. */
  #rivals(member: number): readonly number[] {
    const { changers, users } = this.#conflicts;
    const found = this.#disturbers(member);
    for (const [cell, value] of this.outcomes[member].writes) {
      const now = this.#values[cell];
      for (const other of (value === now ? changers : users)[cell][now]) found.push(other);
    }
    return found;
  }

  /** Transitions of which one must be taken before a disabled member is enabled: the cheapest of several such lists. */
  #enablers(member: number): readonly number[] {
    let best: readonly number[] | undefined;
    let least = Number.POSITIVE_INFINITY;
    for (const { cell, values, providers } of this.#conflicts.needs[member]) {
      if (values.has(this.#values[cell])) continue;
      for (const list of [this.#conflicts.changers[cell][this.#values[cell]], providers]) {
        const cost = this.#costOf(list);
        if (cost === 0) return [];
        if (cost < least) [best, least] = [list, cost];
      }
    }
    return best ?? this.#disturbers(member);
  }

  #costOf(members: readonly number[]): number {
    let cost = 0;
    for (const member of members)
      if (this.#marks[member] !== this.#set)
        cost += this.outcomes[member].isActive ? ENABLED_COST : 1;
    return cost;
  }
}
