// Multi-Paxos as MultiPaxos.tla of tlaplus/Examples models it (Guanzhou Hu): replicas of one key agree on a log of a write and a read.
import {
  ids,
  instance,
  listOf,
  mapOf,
  oneOf,
  optional,
  range,
  record,
  sentMessages,
  setOf,
  spec,
  tuple,
  variants,
} from "../../../specs/language/index.ts";

const COMMANDS = ["write", "read"] as const;

const multiPaxos = ({ replicas, ballots }: { replicas: number; ballots: number }) => {
  const Replica = ids("replica", replicas);
  const Ballot = range(0, ballots);
  const Slot = range(1, COMMANDS.length);
  const Command = oneOf(...COMMANDS);
  const Vote = tuple(Ballot, optional(Command));
  const Event = variants({
    Request: { command: Command },
    Reply: { command: Command, found: oneOf("nothing", "written") },
  });
  const isMajority = (count: number) => 2 * count > replicas;
  type Voted = readonly [number, "write" | "read" | null];

  const state = {
    node: mapOf(
      Replica,
      record({
        leader: optional(Replica),
        value: oneOf("nothing", "written"),
        committed: range(0, Slot.size),
        /** The highest ballot heard of, and its own ballot once a majority has promised. */
        ballot: Ballot,
        prepared: Ballot,
        log: mapOf(
          Slot,
          record({
            status: oneOf("empty", "preparing", "accepting", "committed"),
            command: optional(Command),
            votedIn: Ballot,
            votedFor: optional(Command),
          }),
        ),
        done: oneOf("no", "yes"),
      }),
    ),
    messages: sentMessages(
      {
        Prepare: { from: Replica, ballot: Ballot },
        Promise: { from: Replica, ballot: Ballot, first: Vote, second: Vote },
        Accept: { from: Replica, ballot: Ballot, slot: Slot, command: Command },
        Accepted: { from: Replica, ballot: Ballot, slot: Slot },
        Commit: { slot: Slot },
      },
      { atMost: 30 },
    ),
    pending: setOf(Command),
    events: listOf(Event, { atMost: 2 * COMMANDS.length }),
  };

  return spec({
    name: "multi-paxos-in-smr-style",
    state,
    init: {
      node: {
        leader: null,
        value: "nothing",
        committed: 0,
        ballot: 0,
        prepared: 0,
        log: { status: "empty", command: null, votedIn: 0, votedFor: null },
        done: "no",
      },
      messages: [],
      pending: COMMANDS,
      events: [],
    },
    actions: {
      lead: {
        params: { r: Replica, ballot: range(1, ballots) },
        guard: (s, { r, ballot }) =>
          s.pending.size > 0 &&
          s.node[r].leader !== r &&
          ballot > s.node[r].ballot &&
          s.messages.where({ type: "Prepare", ballot }).length === 0,
        effect: (s, { r, ballot }) => {
          const node = s.node[r];
          node.leader = r;
          node.prepared = 0;
          node.ballot = ballot;
          for (const slot of Slot)
            if (node.log[slot].status === "accepting") node.log[slot].status = "preparing";
          const [first, second] = Slot.values.map(
            (slot): Voted => [node.log[slot].votedIn, node.log[slot].votedFor],
          );
          s.messages.add({ type: "Prepare", from: r, ballot });
          s.messages.add({ type: "Promise", from: r, ballot, first, second });
        },
      },
      promise: {
        params: { r: Replica, m: state.messages.any("Prepare") },
        guard: (s, { r, m }) => s.pending.size > 0 && m.ballot > s.node[r].ballot,
        effect: (s, { r, m }) => {
          const node = s.node[r];
          node.leader = m.from;
          node.ballot = m.ballot;
          for (const slot of Slot)
            if (node.log[slot].status === "accepting") node.log[slot].status = "preparing";
          const [first, second] = Slot.values.map(
            (slot): Voted => [node.log[slot].votedIn, node.log[slot].votedFor],
          );
          s.messages.add({ type: "Promise", from: r, ballot: m.ballot, first, second });
        },
      },
      prepared: {
        params: { r: Replica },
        guard: (s, { r }) =>
          s.pending.size > 0 &&
          s.node[r].leader === r &&
          s.node[r].prepared === 0 &&
          isMajority(s.messages.where({ type: "Promise", ballot: s.node[r].ballot }).length),
        effect: (s, { r }) => {
          const node = s.node[r];
          node.prepared = node.ballot;
          for (const slot of Slot) {
            let latest: Voted = [0, null];
            for (const { first, second } of s.messages.where({
              type: "Promise",
              ballot: node.ballot,
            })) {
              const vote = slot === 1 ? first : second;
              if (vote[0] > latest[0]) latest = vote;
            }
            const [, command] = latest;
            const entry = node.log[slot];
            if (entry.status === "preparing" || (entry.status === "empty" && command !== null))
              entry.status = "accepting";
            entry.command = command;
            if (entry.status === "accepting" && command !== null)
              s.messages.add({ type: "Accept", from: r, ballot: node.ballot, slot, command });
          }
        },
      },
      propose: {
        params: { r: Replica, slot: Slot, command: Command },
        guard: (s, { r, slot, command }) => {
          const { leader, prepared, ballot, log } = s.node[r];
          const isNew = (other: "write" | "read") =>
            s.pending.has(other) && !Slot.some((one) => log[one].command === other);
          return (
            s.pending.size > 0 &&
            leader === r &&
            prepared === ballot &&
            slot === Slot.values.find((one) => log[one].status === "empty") &&
            command === COMMANDS.find(isNew)
          );
        },
        effect: (s, { r, slot, command }) => {
          const ballot = s.node[r].prepared;
          const entry = s.node[r].log[slot];
          entry.status = "accepting";
          entry.command = command;
          entry.votedIn = ballot;
          entry.votedFor = command;
          s.messages.add({ type: "Accept", from: r, ballot, slot, command });
          s.messages.add({ type: "Accepted", from: r, ballot, slot });
          if (!s.events.some((event) => event.type === "Request" && event.command === command))
            s.events.push({ type: "Request", command });
        },
      },
      accept: {
        params: { r: Replica, m: state.messages.any("Accept") },
        guard: (s, { r, m }) =>
          s.pending.size > 0 &&
          m.ballot >= s.node[r].ballot &&
          m.ballot > s.node[r].log[m.slot].votedIn,
        effect: (s, { r, m }) => {
          s.node[r].leader = m.from;
          s.node[r].ballot = m.ballot;
          const entry = s.node[r].log[m.slot];
          entry.status = "accepting";
          entry.command = m.command;
          entry.votedIn = m.ballot;
          entry.votedFor = m.command;
          s.messages.add({ type: "Accepted", from: r, ballot: m.ballot, slot: m.slot });
        },
      },
      commit: {
        params: { r: Replica, slot: Slot },
        guard: (s, { r, slot }) => {
          const { leader, prepared, ballot, committed, log } = s.node[r];
          return (
            s.pending.size > 0 &&
            leader === r &&
            prepared === ballot &&
            slot === committed + 1 &&
            log[slot].status === "accepting" &&
            isMajority(s.messages.where({ type: "Accepted", slot, ballot: prepared }).length)
          );
        },
        effect: (s, { r, slot }) => {
          const node = s.node[r];
          const found = node.value;
          const { command } = node.log[slot];
          node.log[slot].status = "committed";
          node.committed = slot;
          if (command === "write") node.value = "written";
          s.messages.add({ type: "Commit", slot });
          if (command === null) return;
          s.pending.remove(command);
          if (
            !s.events.some(
              (event) =>
                event.type === "Reply" && event.command === command && event.found === found,
            )
          )
            s.events.push({ type: "Reply", command, found });
        },
      },
      learn: {
        params: { r: Replica, m: state.messages.any("Commit") },
        guard: (s, { r, m }) => {
          const { leader, committed, log } = s.node[r];
          return (
            s.pending.size > 0 &&
            leader !== r &&
            m.slot === committed + 1 &&
            log[m.slot].status === "accepting"
          );
        },
        effect: (s, { r, m }) => {
          const node = s.node[r];
          node.log[m.slot].status = "committed";
          node.committed = m.slot;
          if (node.log[m.slot].command === "write") node.value = "written";
        },
      },
      finish: {
        params: { r: Replica },
        guard: (s, { r }) => s.pending.size === 0 && s.node[r].done === "no",
        effect: (s, { r }) => {
          s.node[r].done = "yes";
        },
      },
    },
    invariants: {
      readsWhatWasWritten: ({ events }) => {
        const position = (type: "Request" | "Reply", command: "write" | "read") =>
          events.findIndex((event) => event.type === type && event.command === command);
        const written = position("Reply", "write");
        return (
          written === -1 ||
          written > position("Request", "read") ||
          !events.some(
            (event) =>
              event.type === "Reply" && event.command === "read" && event.found === "nothing",
          )
        );
      },

      /** The published model omits and violates this. See published-models.large.test.ts. */
      sameLog: (s) =>
        Slot.every((slot) => {
          const learnt = Replica.filter((r) => s.node[r].committed >= slot);
          return learnt.every(
            (r) => s.node[r].log[slot].command === s.node[learnt[0]].log[slot].command,
          );
        }),
    },
    witnesses: { finished: (s) => Replica.every((r) => s.node[r].done === "yes") },
    terminal: (s) => Replica.every((r) => s.node[r].done === "yes"),
    symmetric: [Replica],
  });
};

export const threeReplicas = instance(multiPaxos, { replicas: 3, ballots: 2 });
