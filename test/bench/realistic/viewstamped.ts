// Viewstamped Replication with a chosen primary: ordered channels, whole logs in the messages of a
// view change, and symmetry in the replicas and the commands.
import {
  ids,
  listOf,
  mapOf,
  oneOf,
  optional,
  ordered,
  range,
  record,
  setOf,
  spec,
} from "../../../specs/language/index.ts";

interface ViewstampedConstants {
  readonly views: number;
  readonly commands: number;
}

export const viewstamped = ({ views, commands }: ViewstampedConstants) => {
  const Replica = ids("replica", 3);
  const Command = ids("command", commands);
  const View = range(0, views);
  const Log = listOf(Command, { atMost: commands });
  const Length = range(0, commands);
  const network = ordered({
    between: Replica,
    atMost: views + commands,
    messages: {
      StartViewChange: { view: View },
      DoViewChange: { view: View, lastNormal: View, log: Log },
      Prepare: { view: View, log: Log },
      PrepareOk: { view: View, length: Length },
    },
  });
  const othersThan = (replica: (typeof Replica.values)[number]) =>
    Replica.filter((other) => other !== replica);
  return spec({
    name: "viewstamped",
    symmetric: [Replica, Command],
    state: {
      replica: mapOf(
        Replica,
        record({
          status: oneOf("backup", "candidate", "primary"),
          view: View,
          lastNormal: View,
          log: Log,
          committed: Length,
        }),
      ),
      candidateOf: mapOf(View, optional(Replica)),
      requested: setOf(Command),
      network,
    },
    init: {
      replica: { status: "backup", view: 0, lastNormal: 0, log: [], committed: 0 },
      candidateOf: null,
      requested: [],
      network: [],
    },
    actions: {
      startViewChange: {
        params: { r: Replica },
        guard: (s, { r }) =>
          s.replica[r].view < views && s.candidateOf[s.replica[r].view + 1] === null,
        effect: (s, { r }) => {
          const me = s.replica[r];
          me.view += 1;
          me.status = "candidate";
          s.candidateOf[me.view] = r;
          for (const to of othersThan(r))
            s.network.send({ type: "StartViewChange", from: r, to, view: me.view });
        },
      },
      joinViewChange: {
        params: { m: network.any("StartViewChange") },
        effect: (s, { m }) => {
          const me = s.replica[m.to];
          if (m.view <= me.view) return s.network.consume(m);
          me.view = m.view;
          me.status = "backup";
          const { view, lastNormal } = me;
          s.network.reply(m, { type: "DoViewChange", view, lastNormal, log: [...me.log] });
        },
      },
      startView: {
        params: { m: network.any("DoViewChange") },
        effect: (s, { m }) => {
          const me = s.replica[m.to];
          s.network.consume(m);
          if (me.status !== "candidate" || m.view !== me.view) return;
          const isBetter =
            m.lastNormal > me.lastNormal ||
            (m.lastNormal === me.lastNormal && m.log.length > me.log.length);
          if (isBetter) me.log = [...m.log];
          me.status = "primary";
          me.lastNormal = me.view;
        },
      },
      request: {
        params: { r: Replica, command: Command },
        guard: (s, { r, command }) =>
          s.replica[r].status === "primary" && !s.requested.has(command),
        effect: (s, { r, command }) => {
          const me = s.replica[r];
          s.requested.add(command);
          me.log.push(command);
          for (const to of othersThan(r))
            s.network.send({ type: "Prepare", from: r, to, view: me.view, log: [...me.log] });
        },
      },
      prepare: {
        params: { m: network.any("Prepare") },
        effect: (s, { m }) => {
          const me = s.replica[m.to];
          if (m.view !== me.view) return s.network.consume(m);
          me.log = [...m.log];
          me.lastNormal = m.view;
          s.network.reply(m, { type: "PrepareOk", view: m.view, length: m.log.length });
        },
      },
      commit: {
        params: { m: network.any("PrepareOk") },
        effect: (s, { m }) => {
          const me = s.replica[m.to];
          s.network.consume(m);
          if (me.status === "primary" && m.view === me.view)
            me.committed = Math.max(me.committed, m.length);
        },
      },
    },
    invariants: {
      committedLogsAgree: ({ replica }) =>
        Replica.every((a) =>
          Replica.every((b) =>
            replica[a].log
              .slice(0, Math.min(replica[a].committed, replica[b].committed))
              .every((command, i) => replica[b].log[i] === command),
          ),
        ),
    },
  });
};
