// The lines that the advice on fairness offers type-check in a program, and a typo in them does not.
import { boolean, eventually, ids, oneOf, program } from "../../specs/language/index.ts";

program({
  name: "steps",
  state: { saved: boolean },
  init: { saved: false },
  processes: (process) => ({
    worker: process({
      each: ids("worker", 2),
      crashes: true,
      loop: {
        write: { choose: { reply: oneOf("arrives", "lost") }, effect: (s, me) => void (s.saved = me.reply === "arrives") },
        timeout: (s) => void (s.saved = false),
      },
    }),
  }),
  liveness: { saves: eventually((s) => s.saved) },
  finitelyOften: ["timeout", "workerCrashes"],
  fairness: { timeout: { weak: ["self"] }, write: { strong: ["self", "reply"], where: (args) => args.reply === "arrives" } },
});

program({
  name: "typo",
  processes: (process) => ({ worker: process({ loop: { timeout: () => {} } }) }),
  // @ts-expect-error There is no such step.
  finitelyOften: ["timeuot"],
});

program({
  name: "roles",
  processes: (process) => ({
    worker: process({
      loop: {
        call: { choose: { lost: boolean }, faultWhen: ({ lost }) => lost, effect: (_, me) => void me.lost },
        // @ts-expect-error There is no such choice.
        retry: { choose: { lost: boolean }, faultWhen: ({ lots }) => lots },
        // @ts-expect-error There is no such role.
        wait: { role: "timer" },
      },
    }),
  }),
  assumeProgress: true,
});
