/**
 * Why lamport-mutex.ts keeps `mutualExclusion` and `oldestEnters`, for any number of processes and requests. Run it with
 * `quorate prove lamport-mutex`.
 *
 * The prover ignores the order of a network, on which this protocol depends. So a list repeats the types of the messages in each
 * channel, and a guard says that only the first can arrive. That removes no step of the real network.
 *
 * Once q has received p's request, its clock is higher. So a request of q is either newer, or ahead of its acknowledgement.
 */
import type { AnySpec, Id, Instance, Premises, Read, Write } from "../../language/index.ts";
import { instancesOf, listOf, mapOf, oneOf, spec } from "../../language/index.ts";
import { initOf, variantOf } from "../../variant.ts";
import { type LamportMutex, lamportMutex } from "./lamport-mutex.ts";

type P = Id<"process">;
type Kind = "Request" | "Acknowledge" | "Release";

const lamportMutexWithOrder = (constants: LamportMutex) => {
  const plain = lamportMutex(constants);
  const { ask, acknowledge, receiveAcknowledgement, leave, forget } = plain.actions;
  const Process = plain.state.process.keys;
  const order = mapOf(Process, mapOf(Process, listOf(oneOf("Request", "Acknowledge", "Release"), { atMost: 3 })));
  const state = { ...plain.state, order };
  type Draft = Write<typeof state>;

  const broadcasts = (kind: Kind, effect: (s: Draft, args: { p: P }) => unknown) => ({
    effect: (s: Draft, { p }: { p: P }): undefined => {
      effect(s, { p });
      for (const q of Process) if (q !== p) s.order[p][q].push(kind);
    },
  });
  const receives = <M extends { type: Kind; from: P; to: P }>(effect: (s: Draft, args: { m: M }) => unknown) => ({
    guard: (s: Read<typeof state>, { m }: { m: M }) => s.order[m.from][m.to][0] === m.type,
    effect: (s: Draft, { m }: { m: M }): undefined => {
      effect(s, { m });
      s.order[m.from][m.to].shift();
      if (m.type === "Request") s.order[m.to][m.from].push("Acknowledge");
    },
  });

  const withOrder = spec({
    name: "lamport-mutex",
    state,
    init: { ...initOf(plain), order: () => () => [] },
    actions: {
      ...plain.actions,
      ask: { ...ask, ...broadcasts("Request", ask.effect) },
      leave: { ...leave, ...broadcasts("Release", leave.effect) },
      acknowledge: { ...acknowledge, ...receives(acknowledge.effect) },
      receiveAcknowledgement: { ...receiveAcknowledgement, ...receives(receiveAcknowledgement.effect) },
      forget: { ...forget, ...receives(forget.effect) },
    },
  });
  return variantOf(plain, withOrder);
};

type Spec = ReturnType<typeof lamportMutexWithOrder>;
type State = Read<Spec["state"]>;

const isAhead = (channel: readonly Kind[], one: Kind, other: Kind) =>
  (channel[0] === one && (channel[1] === other || channel[2] === other)) || (channel[1] === one && channel[2] === other);

const lemmas = ({ state }: Spec) => {
  const Process = state.process.keys;
  const own = (s: State, p: P) => s.process[p].request[p];
  const eachPair = (holds: (s: State, p: P, q: P) => boolean) => (s: State) =>
    Process.every((p) => Process.every((q) => p === q || holds(s, p, q)));

  return {
    /** Clocks are positive. A process sends nothing to itself, and acknowledges its own request at once. */
    processes: (s: State) =>
      Process.every(
        (p) => s.process[p].clock > 0 && s.order[p][p].length === 0 && s.process[p].acknowledged.has(p) === own(s, p) > 0,
      ),

    /** A channel has at most one message of each type, and no release follows a request that is still on its way. */
    channels: eachPair((s, p, q) => {
      const channel = s.order[p][q];
      const repeats = (["Request", "Acknowledge", "Release"] as const).some((kind) => isAhead(channel, kind, kind));
      return !repeats && !isAhead(channel, "Request", "Release");
    }),

    /** A request in the network is its sender's current one, is there once, and is in the channel's list. */
    requestsAreCurrent: (s: State) =>
      s.network
        .where({ type: "Request" })
        .every(
          (m) =>
            s.network.where({ ...m }).length === 1 && m.clock === own(s, m.from) && s.order[m.from][m.to].includes("Request"),
        ),
    /** A request is on its way, or its acknowledgement is, or that has arrived. */
    oneStage: eachPair((s, p, q) => {
      const [isSent, isAnswered] = [s.order[p][q].includes("Request"), s.order[q][p].includes("Acknowledge")];
      const isDone = s.process[p].acknowledged.has(q);
      if (own(s, p) === 0) return !isSent && !isAnswered && !isDone;
      return isSent ? !isAnswered && !isDone : isAnswered !== isDone && !s.order[p][q].includes("Release");
    }),

    /** Once q has p's request, its clock is higher. So a request that q sends after its acknowledgement is newer. */
    receivedIsKnown: eachPair((s, p, q) => {
      if (own(s, p) === 0 || s.order[p][q].includes("Request")) return true;
      const isLate = s.order[q][p].includes("Request") && !isAhead(s.order[q][p], "Request", "Acknowledge");
      return s.process[q].request[p] === own(s, p) && s.process[q].clock > own(s, p) && (!isLate || own(s, q) > own(s, p));
    }),

    /** A process in the critical section has all acknowledgements, and the oldest request. Ties go to the lower id. */
    criticalIsOldest: eachPair(
      (s, p, q) =>
        !s.process[p].critical ||
        (own(s, p) > 0 &&
          s.process[p].acknowledged.has(q) &&
          (own(s, q) === 0 ||
            own(s, p) < own(s, q) ||
            (own(s, p) === own(s, q) && Process.values.indexOf(p) < Process.values.indexOf(q)))),
    ),
  };
};

const premises: Premises<keyof ReturnType<typeof lemmas> | Spec["properties"][number]> = {
  "*": ["processes", "channels", "oneStage", "criticalIsOldest"],
  processes: [],
  channels: [],
  oneStage: [],
  requestsAreCurrent: [],
  receivedIsKnown: ["requestsAreCurrent"],
  criticalIsOldest: ["receivedIsKnown"],
  oldestEnters: ["receivedIsKnown"],
  mutualExclusion: { followsFrom: [] },
  "no errors": [],
};

export const proofs: readonly Instance<AnySpec>[] = [
  instancesOf(import.meta.url)(
    lamportMutexWithOrder,
    { processes: 2, maxClock: 3 },
    {
      name: "proof",
      bounds: ({ maxClock }) => ({ within: (s) => Object.values(s.process).every(({ clock }) => clock <= maxClock) }),
      proof: {
        lemmas,
        premises,
        notes: ["A list repeats the order of each channel. That this removes no run is tested, not proved."],
      },
    },
  ),
];
