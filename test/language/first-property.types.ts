// Checked by the compiler only: a property helper can read a process without a property before it.
import { alwaysReachable, boolean, eventually, forEach, ids, implies, program } from "../../specs/language/index.ts";

const Writer = ids("writer", 2);
const shared = { name: "writers", state: { isSet: boolean }, init: { isSet: false } };

program({
  ...shared,
  processes: (process) => ({
    writer: process({ each: Writer, once: { write: (s) => void (s.isSet = true) } }),
  }),
  liveness: {
    canFinish: alwaysReachable((s) => Writer.every((w) => s.writer[w].at === "done")),
    finishes: forEach(Writer, (w) => eventually((s) => s.writer[w].at === "done")),
  },
});

program({
  ...shared,
  processes: (process) => ({ writer: process({ once: { write: (s) => void (s.isSet = true) } }) }),
  invariants: {
    wrote: implies(
      (s) => s.writer.at === "done",
      (s) => s.isSet,
    ),
  },
});

program({
  ...shared,
  processes: (process) => ({ writer: process({ once: { write: (s) => void (s.isSet = true) } }) }),
  // @ts-expect-error: there is no such process.
  invariants: { wrote: (s) => s.reader.at === "done" },
  // @ts-expect-error: after a plain function, helpers know the processes too.
  liveness: { canFinish: alwaysReachable((s) => s.reader.at === "done") },
});

// Actions may stand above the processes, and the properties below still know those.
program({
  ...shared,
  actions: {
    clear: { guard: (s) => s.isSet, effect: (s) => void (s.isSet = false) },
    // @ts-expect-error: there is no such variable.
    typo: { params: { w: Writer }, effect: (s) => void (s.isSte = false) },
  },
  processes: (process) => ({ writer: process({ once: { write: (s) => void (s.isSet = true) } }) }),
  invariants: {
    wrote: (s) => s.writer.at === "done" || !s.isSet,
    // @ts-expect-error: there is no such step.
    typo: (s) => s.writer.at === "dnoe",
  },
  fairness: { clear: "weak", write: "weak" },
});

program({
  ...shared,
  processes: (process) => ({ writer: process({ once: { write: (s) => void (s.isSet = true) } }) }),
  actions: {
    clear: { guard: (s) => s.writer.at === "done", effect: (s) => void (s.isSet = false) },
  },
});
