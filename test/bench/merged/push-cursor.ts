// Devices push notes to a server, and pull from a cursor. In the broken design, a device moves its cursor
// to its own push, and skips what others wrote before it.
// Source: issue 2283 of memrynote/memry.
import {
  boolean,
  crashes,
  eventuallyAlways,
  ids,
  instance,
  listOf,
  loses,
  mapOf,
  oneOf,
  range,
  record,
  setOf,
  spec,
  unordered,
} from "../../../specs/language/index.ts";

type Constants = { devices: number; notes: number; fixed: boolean };

export const sync = ({ devices, notes, fixed }: Constants) => {
  const Device = ids("device", devices);
  const Server = oneOf("server");
  const Note = range(1, notes);
  const Cursor = range(0, notes);
  const Notes = listOf(Note, { atMost: notes });

  const device = mapOf(
    Device,
    record({
      up: boolean,
      // On disk.
      store: setOf(Note),
      outbox: Notes,
      cursor: Cursor,
      // In memory.
      waitingFor: oneOf("nothing", "push", "pull"),
    }),
  );

  const network = unordered({
    messages: {
      Push: { from: Device, to: Server, notes: Notes },
      Pushed: { from: Server, to: Device, notes: Notes, cursor: Cursor },
      Pull: { from: Device, to: Server, since: Cursor },
      Page: { from: Server, to: Device, since: Cursor, notes: Notes },
    },
    atMost: devices + 1,
    whenFull: "loseNewest",
    assumeRoom: true,
  });

  return spec({
    name: "sync",
    state: { device, server: record({ log: Notes }), written: range(0, notes), network },
    init: {
      device: { up: true, store: [], outbox: [], cursor: 0, waitingFor: "nothing" },
      server: { log: [] },
      written: 0,
      network: [],
    },
    actions: {
      write: {
        role: "request",
        params: { d: Device },
        guard: (s, { d }) => s.device[d].up && s.written < notes,
        effect: (s, { d }) => {
          s.written++;
          s.device[d].store.add(s.written);
          s.device[d].outbox.push(s.written);
        },
      },
      push: {
        params: { d: Device },
        guard: (s, { d }) =>
          s.device[d].up && s.device[d].waitingFor === "nothing" && s.device[d].outbox.length > 0,
        effect: (s, { d }) => {
          s.device[d].waitingFor = "push";
          s.network.send({ type: "Push", from: d, to: "server", notes: s.device[d].outbox });
        },
      },
      servePush: {
        params: { m: network.any("Push") },
        effect: (s, { m }) => {
          for (const note of m.notes) if (!s.server.log.includes(note)) s.server.log.push(note);
          const cursor = Math.max(...m.notes.map((note) => s.server.log.indexOf(note) + 1));
          s.network.reply(m, { type: "Pushed", notes: m.notes, cursor });
        },
      },
      onPushed: {
        params: { m: network.any("Pushed") },
        effect: (s, { m }) => {
          const me = s.device[m.to];
          s.network.consume(m);
          if (!me.up || me.waitingFor !== "push") return;
          me.waitingFor = "nothing";
          me.outbox = me.outbox.filter((note) => !m.notes.includes(note));
          if (!fixed) me.cursor = Math.max(me.cursor, m.cursor);
        },
      },
      pull: {
        params: { d: Device },
        guard: (s, { d }) =>
          s.device[d].up && s.device[d].waitingFor === "nothing" && s.device[d].outbox.length === 0,
        effect: (s, { d }) => {
          s.device[d].waitingFor = "pull";
          s.network.send({ type: "Pull", from: d, to: "server", since: s.device[d].cursor });
        },
      },
      servePull: {
        params: { m: network.any("Pull") },
        effect: (s, { m }) => {
          s.network.reply(m, { type: "Page", since: m.since, notes: s.server.log.slice(m.since) });
        },
      },
      onPage: {
        params: { m: network.any("Page") },
        effect: (s, { m }) => {
          const me = s.device[m.to];
          s.network.consume(m);
          if (!me.up || me.waitingFor !== "pull") return;
          me.waitingFor = "nothing";
          for (const note of m.notes) me.store.add(note);
          me.cursor = Math.max(me.cursor, m.since + m.notes.length);
        },
      },
      giveUp: {
        role: "timeout",
        params: { d: Device },
        guard: (s, { d }) => s.device[d].waitingFor !== "nothing",
        effect: (s, { d }) => {
          s.device[d].waitingFor = "nothing";
        },
      },
      crash: crashes(device, (d) => d.up, { up: false, waitingFor: "nothing" }),
      restart: {
        role: "recovery",
        params: { d: Device },
        guard: (s, { d }) => !s.device[d].up,
        effect: (s, { d }) => {
          s.device[d].up = true;
        },
      },
      lose: loses(network),
    },
    assumeProgress: true,
    invariants: {
      cursorMeansApplied: (s) =>
        Device.every((d) =>
          s.server.log.slice(0, s.device[d].cursor).every((note) => s.device[d].store.has(note)),
        ),
      noDuplicates: (s) => new Set(s.server.log).size === s.server.log.length,
    },
    liveness: {
      devicesConverge: eventuallyAlways((s) =>
        Device.every((d) => s.device[d].store.size === s.written),
      ),
    },
    witnesses: { allSynced: (s) => Device.every((d) => s.device[d].cursor === notes) },
  });
};

export const bug = instance(sync, { devices: 3, notes: 2, fixed: false });
export const fix = instance(sync, { devices: 3, notes: 2, fixed: true });
