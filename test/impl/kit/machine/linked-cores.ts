// Runs the cores of real nodes in virtual time, on links that keep their order and have a bandwidth.
// Disks are instant. Timers of the first node fire earliest, so it leads.
import { onTestFinished } from "vitest";
import { buildNodeOptions } from "../../../../impl/kit/start.ts";
import { estimateSize } from "../../../../impl/kit/values.ts";
import type { Untyped } from "./clusters.ts";

export const linkCores = (protocol: Untyped, ids: string[], config: object = {}) => {
  let installed = protocol;
  /** Further options of each node, for its next start. Tests edit them. */
  const options: Record<string, object> = {};
  let now = 0;
  performance.now = () => now;
  onTestFinished(() => void Reflect.deleteProperty(performance, "now"));
  const peers = Object.fromEntries(ids.map((id, i) => [id, { host: "127.0.0.1", port: i + 1 }]));
  const nodes: Record<string, Untyped> = {};
  const disks = Object.fromEntries(ids.map((id) => [id, [] as Untyped[]]));
  /** The links into each node. Tests edit them. */
  const links = Object.fromEntries(
    ids.map((id) => [id, { bytesPerMs: 1e9, delayMs: 1, loses: (_message: Untyped) => false }]),
  );
  const busyUntil: Record<string, number> = {};
  const events: { at: number; run(): void }[] = [];
  let reply: Untyped;
  let lastSeq = 0;
  let caller = "";

  const schedule = (at: number, run: () => void) =>
    events.splice(events.findLastIndex((event) => event.at <= at) + 1, 0, { at, run });

  const send = (from: string, to: string, message: Untyped) => {
    const { bytesPerMs, delayMs, loses } = links[to];
    if (loses(message)) return;
    const sentAt = Math.max(now, busyUntil[from + to] ?? 0) + estimateSize(message) / bytesPerMs;
    busyUntil[from + to] = sentAt;
    schedule(sentAt + delayMs, () => step(to, { kind: "message", from, message }));
  };

  const setTimer = (id: string, { timer, milliseconds: [min, max] }: Untyped) => {
    const fire = () => {
      if (nodes[id]?.timers.get(timer) === fire) step(id, { kind: "timer", timer });
    };
    nodes[id].timers.set(timer, fire);
    schedule(now + min + ((max - min) * ids.indexOf(id)) / ids.length, fire);
  };

  const perform = (id: string, { state, effects }: Untyped) => {
    nodes[id].memory = state;
    for (const effect of effects)
      if (effect.kind === "send") send(id, effect.to, effect.message);
      else if (effect.kind === "append") disks[id].push(...effect.records);
      else if (effect.kind === "setTimer") setTimer(id, effect);
      else if (effect.kind === "cancelTimer") nodes[id].timers.delete(effect.timer);
      else if (effect.kind === "reply" && effect.session === caller) reply = effect.result;
    if (state.durable < state.lsn) step(id, { kind: "durable", lsn: state.lsn });
  };

  const step = (id: string, input: object) => {
    if (id in nodes) perform(id, nodes[id].core.step(nodes[id].memory, input));
  };

  /** Returns the virtual milliseconds that it took. */
  const runUntil = (isDone: () => boolean): number => {
    const startedAt = now;
    while (!isDone()) {
      const event = events.shift();
      if (event === undefined || now > startedAt + 100_000)
        throw new Error(`never true: ${isDone}`);
      now = event.at;
      event.run();
    }
    return now - startedAt;
  };

  return {
    links,
    disks,
    options,
    runUntil,
    runFor: (ms: number, end = now + ms) => runUntil(() => now >= end),
    stateOf: (id: string) => nodes[id].memory.state,
    statusOf: (id: string) => nodes[id].core.standing(nodes[id].memory),
    start: (...started: string[]) => {
      for (const self of started) {
        const placement = { self, peers, data: "", config, ...options[self] };
        const built: Untyped = buildNodeOptions(installed, placement);
        nodes[self] = { core: built.core, timers: new Map() };
        const disk = { lsn: disks[self].length, records: [...disks[self]] };
        perform(self, built.core.boot(built.config, self, disk));
      }
    },
    /** Gives other code to the nodes that start from now on. */
    install: (next: Untyped) => {
      installed = next;
    },
    send,
    stop: (...stopped: string[]) => {
      for (const id of stopped) delete nodes[id];
    },
    /** Returns the reply. Pass an earlier `seq` for a retry; they count from 1. */
    request: (id: string, command: object, seq = ++lastSeq, session = `~client of ${id}`) => {
      reply = undefined;
      caller = session;
      step(id, { kind: "request", session, seq, command });
      runUntil(() => reply !== undefined);
      return reply;
    },
  };
};
