// Decides liveness for a small table of steps by plain fixpoints. It shares no code with the checker.

export interface TableAction {
  /** The successor of each state, or null where the action is disabled. */
  readonly next: readonly (number | null)[];
  readonly fair: "weak" | "strong" | undefined;
  readonly isFinite: boolean;
  /** For a finite action: whether it goes on where the other actions can stop or loop. */
  readonly isEarly: boolean;
}

export const KINDS = [
  "eventually",
  "leadsTo",
  "infinitelyOften",
  "eventuallyAlways",
  "alwaysReachable",
] as const;

/** State 0 is the initial one. */
export interface Table {
  readonly actions: readonly TableAction[];
  readonly kind: (typeof KINDS)[number];
  readonly premise: readonly boolean[];
  readonly goal: readonly boolean[];
}

type StepFilter = (action: TableAction, from: number, to: number) => boolean;

/** Lists the states that `starts` lead to, themselves included, breadth first. */
export const reach = (
  { actions }: Table,
  starts: readonly number[],
  mayTake: StepFilter = () => true,
): number[] => {
  const reached = new Set(starts);
  for (const from of reached) {
    for (const action of actions) {
      const to = action.next[from];
      if (to !== null && mayTake(action, from, to)) reached.add(to);
    }
  }
  return [...reached];
};

/** Removes states that no fair run visits infinitely often, until none is left to remove. */
const listRecurrent = (table: Table, states: readonly number[], mayTake: StepFilter): number[] => {
  const isInside: StepFilter = (action, from, to) =>
    states.includes(to) && mayTake(action, from, to);
  const reached = new Map(states.map((state) => [state, reach(table, [state], isInside)]));
  const kept = states.filter((state) => {
    const loop = reached.get(state)!.filter((other) => reached.get(other)!.includes(state));
    return table.actions.every((action) => {
      const { next, fair } = action;
      const isEnabled = (at: number) => next[at] !== null && next[at] !== at;
      const isTaken = loop.some(
        (at) => isEnabled(at) && loop.includes(next[at]!) && mayTake(action, at, next[at]!),
      );
      return !fair || isTaken || !(fair === "weak" ? loop.every(isEnabled) : isEnabled(state));
    });
  });
  return kept.length === states.length ? kept : listRecurrent(table, kept, mayTake);
};

/** Whether a run through the `expanded` states violates the property. */
export const isViolated = (
  table: Table,
  expanded: readonly number[],
  allowsForced = true,
): boolean => {
  const { kind, premise, goal } = table;
  const isOutside = (state: number) => !expanded.includes(state);
  if (kind === "alwaysReachable")
    return expanded.some((state) => !reach(table, [state]).some((at) => goal[at] || isOutside(at)));

  const unlisted = { ...table, actions: table.actions.filter((action) => !action.isFinite) };
  const waits = listRecurrent(unlisted, expanded, () => true);
  const fairWaits = listRecurrent(unlisted, expanded, ({ fair }) => !!fair);
  const calm = listRecurrent(
    table,
    expanded,
    (action, from) =>
      !!action.fair && (!action.isFinite || (action.isEarly && fairWaits.includes(from))),
  );
  const forcing = expanded.filter(
    (state) =>
      !reach(table, [state], ({ fair }) => !!fair).some((at) => calm.includes(at) || isOutside(at)),
  );
  const mayRepeat: StepFilter = (action, from) =>
    !action.isFinite ||
    (allowsForced && action.isEarly && waits.includes(from)) ||
    (allowsForced && !!action.fair && forcing.includes(from));
  if (kind === "eventuallyAlways")
    return listRecurrent(table, expanded, mayRepeat).some((state) => !goal[state]);

  const starts = expanded.filter(
    (state) =>
      !goal[state] &&
      { eventually: state === 0, leadsTo: premise[state], infinitelyOften: true }[kind],
  );
  const waiting = reach(table, starts, (_action, _from, to) => !goal[to] && !isOutside(to));
  return listRecurrent(table, waiting, mayRepeat).length > 0;
};
