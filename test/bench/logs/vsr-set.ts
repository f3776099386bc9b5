// Viewstamped Replication with view changes and state transfer. Its messages carry logs. They are in a
// `setOf`, and are taken with `from`, as a literal port from TLA+ would have them.
import {
  boolean,
  type Domain,
  equal,
  ids,
  listOf,
  mapOf,
  oneOf,
  partialMapOf,
  type Read,
  range,
  record,
  setOf,
  spec,
  variants,
  type Write,
} from "../../../specs/language/index.ts";

export const vsrSet = ({ values, timeouts }: { values: number; timeouts: number }) => {
  const n = 3;
  const f = Math.floor(n / 2);
  const Replica = range(1, n);
  const Value = ids("value", values);
  const View = range(1, timeouts + 1);
  const Op = range(0, values);
  const Entry = record({ operation: Value });
  const Log = listOf(Entry, { atMost: values });
  const header = { from: Replica, to: Replica, view: View };
  const messages = {
    Prepare: { ...header, entry: Entry, op: Op, commit: Op },
    PrepareOk: { ...header, op: Op },
    StartViewChange: header,
    DoViewChange: { ...header, log: Log, lastNormal: View, op: Op, commit: Op },
    StartView: { ...header, log: Log, op: Op, commit: Op },
    GetState: { from: Replica, to: oneOf("anyone"), view: View, op: Op },
    NewState: { ...header, log: Log, first: Op, op: Op, commit: Op },
  };
  const atMost = 4 * values + 13 * timeouts + 2;
  const Msg = variants(messages);
  const network = setOf(Msg, { atMost });
  const state = {
    replica: mapOf(
      Replica,
      record({
        status: oneOf("normal", "viewChange", "stateTransfer"),
        log: Log,
        view: View,
        op: Op,
        commit: Op,
        lastNormal: View,
        peerOp: mapOf(Replica, Op),
        sentDvc: boolean,
        sentSv: boolean,
      }),
    ),
    network,
    received: setOf(Msg, { atMost }),
    timeouts: range(0, timeouts),
    acked: partialMapOf(Value, boolean),
  };
  type S = Read<typeof state>;
  type W = Write<typeof state>;
  type Message = Parameters<W["network"]["add"]>[0];
  type MessageOf<T> = Extract<Message, { type: T }>;

  /** A parameter that takes each message of these types. */
  const inNetwork = <T extends Message["type"]>(...types: T[]) => ({
    of: Msg as unknown as Domain<MessageOf<T>>,
    from: (s: S) => s.network.filter((m) => types.includes(m.type as T)) as MessageOf<T>[],
  });

  const primary = (view: number) => 1 + ((view - 1) % n);
  const others = (r: number) => Replica.filter((other) => other !== r);
  const isPrimary = (s: S, r: number) =>
    primary(s.replica[r].view) === r && s.replica[r].status === "normal";
  const isBackup = (s: S, r: number) =>
    primary(s.replica[r].view) !== r && s.replica[r].status === "normal";
  const votesFor = (s: S, r: number) =>
    s.received.filter(
      (m) => m.type === "DoViewChange" && m.to === r && m.view === s.replica[r].view,
    ) as MessageOf<"DoViewChange">[];
  const take = (s: W, m: Message) => {
    s.network.remove(m);
    s.received.add(m);
  };
  const startViewChange = (s: W, r: number, view: number) => {
    const me = s.replica[r];
    me.view = view;
    me.status = "viewChange";
    me.sentDvc = me.sentSv = false;
    for (const to of others(r)) s.network.add({ type: "StartViewChange", from: r, to, view });
  };

  return spec({
    name: "vsr-set",
    state,
    init: {
      replica: {
        status: "normal",
        log: [],
        view: 1,
        op: 0,
        commit: 0,
        lastNormal: 1,
        peerOp: 0,
        sentDvc: false,
        sentSv: false,
      },
      network: [],
      received: [],
      timeouts: 0,
      acked: {},
    },
    actions: {
      request: {
        params: { r: Replica, v: Value },
        guard: (s, { r, v }) => isPrimary(s, r) && !s.acked.has(v),
        effect: (s, { r, v }) => {
          const me = s.replica[r];
          const entry = { operation: v };
          me.log.push(entry);
          me.op = me.log.length;
          for (const to of others(r))
            s.network.add({
              type: "Prepare",
              from: r,
              to,
              view: me.view,
              entry,
              op: me.op,
              commit: me.commit,
            });
          s.acked.set(v, false);
        },
      },
      onPrepare: {
        params: { m: inNetwork("Prepare") },
        guard: (s, { m }) =>
          isBackup(s, m.to) && m.view === s.replica[m.to].view && m.op === s.replica[m.to].op + 1,
        effect: (s, { m }) => {
          const me = s.replica[m.to];
          me.log.push(m.entry);
          me.op = m.op;
          me.commit = m.commit;
          take(s, m);
          s.network.add({ type: "PrepareOk", from: m.to, to: m.from, view: me.view, op: m.op });
        },
      },
      onPrepareOk: {
        params: { m: inNetwork("PrepareOk") },
        guard: (s, { m }) =>
          isPrimary(s, m.to) &&
          m.view === s.replica[m.to].view &&
          m.op > s.replica[m.to].peerOp[m.from],
        effect: (s, { m }) => {
          s.replica[m.to].peerOp[m.from] = m.op;
          take(s, m);
        },
      },
      execute: {
        params: { r: Replica },
        guard: (s, { r }) => {
          const me = s.replica[r];
          return (
            isPrimary(s, r) &&
            me.commit < me.op &&
            Replica.count((peer) => me.peerOp[peer] > me.commit) >= f
          );
        },
        effect: (s, { r }) => {
          const me = s.replica[r];
          s.acked.set(me.log[me.commit].operation, true);
          me.commit++;
        },
      },
      askForState: {
        params: { m: inNetwork("Prepare") },
        guard: (s, { m }) => {
          const me = s.replica[m.to];
          const ask = {
            type: "GetState",
            from: m.to,
            to: "anyone",
            view: m.view,
            op: me.commit,
          } as const;
          return (
            isBackup(s, m.to) &&
            m.view > me.view &&
            m.op > me.op + 1 &&
            !s.network.has(ask) &&
            !s.received.has(ask)
          );
        },
        effect: (s, { m }) => {
          s.replica[m.to].status = "stateTransfer";
          s.network.add({
            type: "GetState",
            from: m.to,
            to: "anyone",
            view: m.view,
            op: s.replica[m.to].commit,
          });
        },
      },
      onGetState: {
        params: {
          r: Replica,
          m: inNetwork("GetState"),
        },
        guard: (s, { r, m }) =>
          r !== m.from &&
          s.replica[r].status === "normal" &&
          s.replica[r].view === m.view &&
          s.replica[r].op > m.op,
        effect: (s, { r, m }) => {
          const me = s.replica[r];
          take(s, m);
          s.network.add({
            type: "NewState",
            from: r,
            to: m.from,
            view: me.view,
            log: me.log.slice(m.op, me.op),
            first: m.op + 1,
            op: me.op,
            commit: me.commit,
          });
        },
      },
      onNewState: {
        params: { m: inNetwork("NewState") },
        guard: (s, { m }) =>
          s.replica[m.to].status === "stateTransfer" && m.view > s.replica[m.to].view,
        effect: (s, { m }) => {
          const me = s.replica[m.to];
          me.status = "normal";
          me.view = me.lastNormal = m.view;
          me.log = [...me.log.slice(0, m.first - 1), ...m.log];
          me.op = m.op;
          me.commit = m.commit;
          take(s, m);
        },
      },
      timeOut: {
        params: { r: Replica },
        guard: (s, { r }) => s.timeouts < timeouts && !isPrimary(s, r),
        effect: (s, { r }) => {
          s.timeouts++;
          startViewChange(s, r, s.replica[r].view + 1);
        },
      },
      onHigherView: {
        params: { m: inNetwork("StartViewChange", "DoViewChange") },
        guard: (s, { m }) => m.view > s.replica[m.to].view,
        effect: (s, { m }) => {
          take(s, m);
          startViewChange(s, m.to, m.view);
        },
      },
      onSameView: {
        params: { m: inNetwork("StartViewChange", "DoViewChange") },
        guard: (s, { m }) =>
          s.replica[m.to].status === "viewChange" && m.view === s.replica[m.to].view,
        effect: (s, { m }) => take(s, m),
      },
      sendDoViewChange: {
        params: { r: Replica },
        guard: (s, { r }) => {
          const me = s.replica[r];
          return (
            me.status === "viewChange" &&
            !me.sentDvc &&
            s.received.filter(
              (m) => m.type === "StartViewChange" && m.to === r && m.view === me.view,
            ).length >= f
          );
        },
        effect: (s, { r }) => {
          const me = s.replica[r];
          const to = primary(me.view);
          const vote = {
            type: "DoViewChange",
            from: r,
            to,
            view: me.view,
            log: me.log,
            lastNormal: me.lastNormal,
            op: me.op,
            commit: me.commit,
          } as const;
          me.sentDvc = true;
          if (to === r) s.received.add(vote);
          else s.network.add(vote);
        },
      },
      sendStartView: {
        params: { r: Replica },
        guard: (s, { r }) =>
          s.replica[r].status === "viewChange" && !s.replica[r].sentSv && votesFor(s, r).length > f,
        effect: (s, { r }) => {
          const me = s.replica[r];
          const votes = votesFor(s, r);
          const best = votes.reduce((a, b) =>
            b.lastNormal > a.lastNormal || (b.lastNormal === a.lastNormal && b.op > a.op) ? b : a,
          );
          me.status = "normal";
          me.log = [...best.log];
          me.op = best.log.length;
          me.commit = Math.max(...votes.map((vote) => vote.commit));
          me.lastNormal = me.view;
          me.sentSv = true;
          for (const peer of Replica.values) me.peerOp[peer] = 0;
          for (const to of others(r))
            s.network.add({
              type: "StartView",
              from: r,
              to,
              view: me.view,
              log: best.log,
              op: me.op,
              commit: me.commit,
            });
        },
      },
      onStartView: {
        params: { m: inNetwork("StartView") },
        guard: (s, { m }) =>
          m.view > s.replica[m.to].view ||
          (m.view === s.replica[m.to].view && s.replica[m.to].status === "viewChange"),
        effect: (s, { m }) => {
          const me = s.replica[m.to];
          take(s, m);
          if (me.commit < m.op)
            s.network.add({
              type: "PrepareOk",
              from: m.to,
              to: primary(m.view),
              view: m.view,
              op: m.op,
            });
          me.status = "normal";
          me.view = me.lastNormal = m.view;
          me.log = [...m.log];
          me.op = m.op;
          me.commit = m.commit;
          me.sentDvc = me.sentSv = false;
        },
      },
    },
    invariants: {
      ackedOnMajority: (s) =>
        Value.every(
          (v) =>
            s.acked.get(v) !== true ||
            Replica.count((r) => s.replica[r].log.some((entry) => entry.operation === v)) > f,
        ),
      noLogDivergence: (s) =>
        Replica.every((a) =>
          Replica.every((b) => {
            const both = Math.min(s.replica[a].commit, s.replica[b].commit);
            return equal(s.replica[a].log.slice(0, both), s.replica[b].log.slice(0, both));
          }),
        ),
      commitWithinLog: (s) => Replica.every((r) => s.replica[r].commit <= s.replica[r].op),
    },
  });
};
