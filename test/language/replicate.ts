// A leader replicates one write, and any one of three replicas may stop. No action tests `up`.
import {
  boolean,
  crashes,
  eventually,
  ids,
  mapOf,
  record,
  setOf,
  spec,
  unordered,
} from "../../specs/language/index.ts";

export const replicate = ({ needed, replicas = 3 }: { needed: number; replicas?: number }) => {
  const Replica = ids("replica", replicas);
  const network = unordered({ between: Replica, messages: { Append: {}, Ack: {} }, atMost: 4 });
  const replica = mapOf(
    Replica,
    record({
      up: boolean,
      leads: boolean,
      stored: boolean,
      acks: setOf(Replica),
      committed: boolean,
    }),
  );
  const fresh = { up: true, stored: false, acks: [], committed: false };
  return spec({
    name: "replicate",
    state: { replica, network },
    init: {
      params: { first: Replica },
      state: ({ first }) => ({ replica: (r) => ({ ...fresh, leads: r === first }), network: [] }),
    },
    running: { replica: (r) => r.up },
    actions: {
      write: {
        params: { r: Replica },
        by: "r",
        guard: (s, { r }) => s.replica[r].leads && !s.replica[r].stored,
        effect: (s, { r }) => {
          s.replica[r].stored = true;
          s.replica[r].acks.add(r);
          for (const to of Replica) if (to !== r) s.network.send({ type: "Append", from: r, to });
        },
      },
      append: {
        params: { m: network.any("Append") },
        effect: (s, { m }) => {
          s.replica[m.to].stored = true;
          s.network.reply(m, { type: "Ack" });
        },
      },
      ack: {
        params: { m: network.any("Ack") },
        effect: (s, { m }) => {
          s.network.consume(m);
          s.replica[m.to].acks.add(m.from);
          if (s.replica[m.to].acks.size >= needed) s.replica[m.to].committed = true;
        },
      },
      crash: crashes(replica, (r) => r.up, { up: false }, { atMost: 1 }),
    },
    assumeProgress: true,
    liveness: {
      commits: eventually((s) =>
        Replica.some((r) => s.replica[r].leads && (!s.replica[r].up || s.replica[r].committed)),
      ),
    },
  });
};
