// A partition's log with a set of in-sync replicas. Each entry records who was in sync when it was
// written.
import { ids, listOf, mapOf, range, record, setOf, spec } from "../../../specs/language/index.ts";

export const partitionLog = ({ epochs, entries }: { epochs: number; entries: number }) => {
  const Broker = ids("broker", 3);
  const Entry = record({ epoch: range(0, epochs), inSync: setOf(Broker) });
  return spec({
    name: "partition-log",
    state: {
      broker: mapOf(
        Broker,
        record({ log: listOf(Entry, { atMost: entries }), mark: range(0, entries) }),
      ),
      leader: Broker,
      epoch: range(0, epochs),
      inSync: setOf(Broker),
      committed: range(0, entries),
    },
    init: {
      broker: { log: [], mark: 0 },
      leader: Broker.values[0],
      epoch: 0,
      inSync: Broker.values,
      committed: 0,
    },
    actions: {
      write: {
        guard: (s) => s.broker[s.leader].log.length < entries && s.inSync.size >= 2,
        effect: (s) =>
          void s.broker[s.leader].log.push({ epoch: s.epoch, inSync: new Set(s.inSync) }),
      },
      fetch: {
        params: { b: Broker, upTo: range(0, entries) },
        guard: (s, { b, upTo }) => b !== s.leader && upTo <= s.broker[s.leader].log.length,
        effect: (s, { b, upTo }) => {
          const [from, to] = [s.broker[s.leader], s.broker[b]];
          const differs = to.log.findIndex((e, i) => e.epoch !== from.log[i]?.epoch);
          if (differs >= 0) to.log.length = differs;
          to.log.push(...from.log.slice(to.log.length, upTo));
          to.mark = Math.min(from.mark, to.log.length);
        },
      },
      commit: {
        guard: (s) => {
          const { log, mark } = s.broker[s.leader];
          return (
            mark < log.length &&
            s.inSync.every((b) => s.broker[b].log[mark]?.epoch === log[mark].epoch)
          );
        },
        effect: (s) => {
          s.committed = Math.max(s.committed, ++s.broker[s.leader].mark);
        },
      },
      shrink: {
        params: { b: Broker },
        guard: (s, { b }) => b !== s.leader && s.inSync.has(b),
        effect: (s, { b }) => s.inSync.remove(b),
      },
      expand: {
        params: { b: Broker },
        guard: (s, { b }) =>
          !s.inSync.has(b) &&
          s.broker[s.leader].log.every((e, i) => s.broker[b].log[i]?.epoch === e.epoch),
        effect: (s, { b }) => s.inSync.add(b),
      },
      elect: {
        params: { b: Broker },
        guard: (s, { b }) => s.epoch < epochs && b !== s.leader && s.inSync.has(b),
        effect: (s, { b }) => {
          s.leader = b;
          s.epoch++;
        },
      },
    },
    invariants: { leaderHasCommitted: (s) => s.broker[s.leader].log.length >= s.committed },
    terminal: () => true,
  });
};
