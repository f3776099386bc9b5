// Reliable broadcast by a single round of echoes, as bcastByz.tla of tlaplus/Examples models it. Bracha's has two rounds.
// Source: Srikanth and Toueg, "Simulating authenticated broadcasts to derive simple fault-tolerant algorithms", Distributed
// Computing 2(2), 1987, figure 7.
import {
  instance,
  mapOf,
  oneOf,
  range,
  record,
  setOf,
  spec,
  subsets,
  subsetsOfSize,
} from "../../../specs/language/index.ts";

const broadcast = ({ processes, faulty }: { processes: number; faulty: number }) => {
  const Process = range(1, processes);
  const Some = subsets(Process);

  const state = {
    correct: setOf(Process),
    /** "unheard" and "heard" say whether the sender's message has arrived. */
    process: mapOf(
      Process,
      record({ state: oneOf("unheard", "heard", "echoed", "accepted"), received: setOf(Process) }),
    ),
    echoed: setOf(Process),
  };

  /** Any echoes that were sent, and any that faulty processes may claim to have sent, arrive before each step. */
  const params = {
    p: Process,
    arriving: {
      of: Some,
      from: (s: { correct: { has(p: number): boolean }; echoed: { has(p: number): boolean } }) =>
        Some.filter((some) => some.every((p) => !s.correct.has(p) || s.echoed.has(p))),
    },
  };
  const all = (
    received: { some(test: (p: number) => boolean): boolean },
    arriving: readonly number[],
  ) => Process.count((q) => arriving.includes(q) || received.some((p) => p === q));

  return spec({
    name: "broadcast",
    state,
    init: {
      params: { heard: Some, correct: subsetsOfSize(Process, processes - faulty) },
      state: ({ heard, correct }) => ({
        correct,
        process: (p) => ({ state: heard.includes(p) ? "heard" : "unheard", received: [] }),
        echoed: [],
      }),
    },
    actions: {
      echoWhatWasHeard: {
        params,
        guard: (s, { p }) => s.correct.has(p) && s.process[p].state === "heard",
        effect: (s, { p, arriving }) => {
          for (const q of arriving) s.process[p].received.add(q);
          s.process[p].state = "echoed";
          s.echoed.add(p);
        },
      },
      joinOthers: {
        params,
        guard: (s, { p, arriving }) => {
          const count = all(s.process[p].received, arriving);
          const isSilent = s.process[p].state === "unheard" || s.process[p].state === "heard";
          return (
            s.correct.has(p) &&
            isSilent &&
            count >= processes - 2 * faulty &&
            count < processes - faulty
          );
        },
        effect: (s, { p, arriving }) => {
          for (const q of arriving) s.process[p].received.add(q);
          s.process[p].state = "echoed";
          s.echoed.add(p);
        },
      },
      accept: {
        params,
        guard: (s, { p, arriving }) =>
          s.correct.has(p) &&
          s.process[p].state !== "accepted" &&
          all(s.process[p].received, arriving) >= processes - faulty,
        effect: (s, { p, arriving }) => {
          for (const q of arriving) s.process[p].received.add(q);
          s.process[p].state = "accepted";
          s.echoed.add(p);
        },
      },
      /** TLC counts the step that changes nothing, which the model allows in every state. */
      nothing: { effect: () => {} },
    },
    witnesses: {
      accepted: (s) => Process.every((p) => !s.correct.has(p) || s.process[p].state === "accepted"),
    },
  });
};

export const fourProcesses = instance(broadcast, { processes: 4, faulty: 1 });
