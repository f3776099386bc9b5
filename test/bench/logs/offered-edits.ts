// One design, as a system and as a spec with the same states. Each replica makes edits, and keeps
// offering its log to the others, which append what they lack. Messages are lost and duplicated.
import {
  duplicates,
  ids,
  listOf,
  loses,
  mapOf,
  range,
  record,
  spec,
  system,
  unordered,
} from "../../../specs/language/index.ts";

interface Constants {
  replicas: number;
  /** How many each replica makes. */
  edits: number;
}

interface Edit<Author> {
  readonly author: Author;
  readonly serial: number;
}

type Log<Author> = readonly Edit<Author>[];

const countBy = <Author>(log: Log<Author>, author: Author): number =>
  log.filter((edit) => edit.author === author).length;

const merge = <Author>(log: Edit<Author>[], offered: Log<Author>): void => {
  for (const edit of offered) if (countBy(log, edit.author) < edit.serial) log.push(edit);
};

const hasNoGaps = <Author>(log: Log<Author>): boolean =>
  log.every(({ author, serial }, i) => countBy(log.slice(0, i), author) === serial - 1);

const declareTypes = ({ replicas, edits }: Constants) => {
  const Replica = ids("replica", replicas);
  const Edit = record({ author: Replica, serial: range(1, edits) });
  return { Replica, Log: listOf(Edit, { atMost: replicas * edits }) };
};

export const offeredEditsSystem = (constants: Constants) => {
  const { Replica, Log } = declareTypes(constants);
  return system({ name: "offered-edits", messages: { Offer: { log: Log } } })
    .node(Replica, {
      durable: { log: Log },
      requests: {
        edit: {
          guard: (me) => countBy(me.log, me.id) < constants.edits,
          effect(me) {
            me.log.push({ author: me.id, serial: countBy(me.log, me.id) + 1 });
          },
        },
      },
      timers: {
        offer: {
          every: 100,
          guard: (me) => me.log.length > 0,
          effect: (me) => me.broadcast({ type: "Offer", log: me.log }),
        },
      },
      on: { Offer: (me, m) => merge(me.log, m.log) },
    })
    .spec({
      faults: { restart: false },
      invariants: { noGaps: (s) => Replica.every((r) => hasNoGaps(s.replica[r].log)) },
    });
};

export const offeredEditsSpec = (constants: Constants) => {
  const { Replica, Log } = declareTypes(constants);
  const messages = { Offer: { log: Log } };
  const network = unordered({ between: Replica, messages, atMost: 8, assumeRoom: true });
  const { guard: _, ...duplicate } = duplicates(network, { copies: 2 });
  return spec({
    name: "offered-edits",
    state: { log: mapOf(Replica, Log), network },
    init: { log: () => [], network: [] },
    actions: {
      edit: {
        role: "request",
        params: { r: Replica },
        guard: (s, { r }) => countBy(s.log[r], r) < constants.edits,
        effect: (s, { r }) => {
          s.log[r].push({ author: r, serial: countBy(s.log[r], r) + 1 });
        },
      },
      receive: {
        params: { m: network.any("Offer") },
        effect: (s, { m }) => {
          s.network.consume(m);
          merge(s.log[m.to], m.log);
        },
      },
      offer: {
        params: { r: Replica },
        guard: (s, { r }) => s.log[r].length > 0,
        effect: (s, { r }) => {
          for (const to of Replica.values)
            if (to !== r) s.network.send({ type: "Offer", from: r, to, log: s.log[r] });
        },
      },
      lose: loses(network),
      duplicate,
    },
    invariants: { noGaps: (s) => Replica.every((r) => hasNoGaps(s.log[r])) },
    terminal: () => true,
  });
};
