// Backups of several Raft groups that share their nodes (groups.ts).
import type { BackupHandlers, Node, Protocol } from "./protocol.ts";
import type { Schema, Tagged } from "./schema.ts";

type AnyNode = Node<Schema, unknown>;
type GroupStates = Record<string, unknown[]>;

/** Returns undefined unless every kind of group has backups. */
export const combineBackupHandlers = (
  kinds: Readonly<Record<string, Protocol<Schema, unknown>>>,
  viewOf: (node: AnyNode, kind: string, of: number) => AnyNode | undefined,
): BackupHandlers<AnyNode, GroupStates> | undefined => {
  if (Object.values(kinds).some(({ backup }) => backup === undefined)) return undefined;
  const listGroups = (states: GroupStates) =>
    Object.entries(kinds).flatMap(([type, { backup }]) =>
      states[type].map((state, of) => ({ type, of, state, handlers: backup! })),
    );
  return {
    takeLead: (states, self) =>
      listGroups(states)
        .filter(({ handlers, state }) => handlers.progress(state, self) === undefined)
        .map(({ type, of }) => ({ type, of, command: { type: "transfer-leadership", to: self } })),
    progress: (states, self) => {
      const all = listGroups(states).map(({ handlers, state }) => handlers.progress(state, self));
      return all.every((progress) => progress !== undefined) ? all.flat() : undefined;
    },
    confirmLead: (states) =>
      listGroups(states).flatMap(({ type, of, state, handlers }) =>
        (handlers.confirmLead?.(state) ?? []).map((command) => ({ type, of, command })),
      ),
    folderWarning:
      "if this node stopped while transactions were running, its shards may reflect different " +
      "moments, and the last transactions may be incomplete. Prefer a backup of the running cluster",
    // Every group logs its members at the first start, so the records show how many there are.
    initial: (config, self, records) => {
      const states: GroupStates = Object.fromEntries(Object.keys(kinds).map((kind) => [kind, []]));
      for (const { type, of } of records as Iterable<Tagged & { readonly of: number }>)
        while (type in states && states[type].length <= of)
          states[type].push(kinds[type].initial(config as never, self));
      return states;
    },
    rank: (states, source) =>
      Object.fromEntries(
        listGroups(states).flatMap(({ type, of, state, handlers }) =>
          Object.values(handlers.rank?.(state, source) ?? {}).map((rank) => [
            `${type} ${of}`,
            rank,
          ]),
        ),
      ),
    logOf: ({ type, of }: Tagged & { readonly of: number }) => `${type} ${of}`,
    restore: (node, source) =>
      listGroups(node.state as GroupStates)
        .map(({ type, of, handlers }, i) =>
          handlers.restore(viewOf(node, type, of)!, {
            node: source.node,
            committed: source.committed?.slice(i, i + 1) ?? null,
          }),
        )
        .reduce((sum, entries) => sum + entries, 0),
  };
};
