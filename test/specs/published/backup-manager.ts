// Two-phase commit with a backup transaction manager, as 2PCwithBTM.tla of tlaplus/Examples models it (Demirbas). Managers read the
// states of resource managers directly, and at most one resource manager fails.
import {
  boolean,
  instance,
  mapOf,
  oneOf,
  range,
  record,
  spec,
} from "../../../specs/language/index.ts";

const backupManager = ({ resourceManagers }: { resourceManagers: number }) => {
  const RM = range(1, resourceManagers);
  const Manager = oneOf("first", "backup");

  return spec({
    name: "backup-manager",
    state: {
      rm: mapOf(
        RM,
        record({
          state: oneOf("working", "prepared", "committed", "aborted", "failed"),
          done: boolean,
        }),
      ),
      /** The decision as resource managers see it. It is hidden after its manager fails. */
      decision: oneOf("none", "commit", "abort", "hidden"),
      manager: mapOf(Manager, oneOf("waiting", "commit", "abort", "told", "done")),
    },
    init: { rm: { state: "working", done: false }, decision: "none", manager: "waiting" },
    actions: {
      prepare: {
        params: { rm: RM },
        guard: (s, { rm }) => s.rm[rm].state === "working",
        effect: (s, { rm }) => {
          s.rm[rm].state = "prepared";
        },
      },
      commit: {
        params: { rm: RM },
        guard: (s, { rm }) =>
          (s.rm[rm].state === "working" || s.rm[rm].state === "prepared") &&
          s.decision === "commit",
        effect: (s, { rm }) => {
          s.rm[rm].state = "committed";
        },
      },
      abort: {
        params: { rm: RM },
        guard: (s, { rm }) =>
          s.rm[rm].state === "working" || (s.rm[rm].state === "prepared" && s.decision === "abort"),
        effect: (s, { rm }) => {
          s.rm[rm].state = "aborted";
        },
      },
      /** TLC counts the step in which nothing fails, too. */
      fail: {
        params: { rm: RM },
        guard: (s, { rm }) => s.rm[rm].state === "working" || s.rm[rm].state === "prepared",
        effect: (s, { rm }) => {
          if (!RM.some((other) => s.rm[other].state === "failed")) s.rm[rm].state = "failed";
        },
      },
      finish: {
        params: { rm: RM },
        guard: (s, { rm }) =>
          !s.rm[rm].done && s.rm[rm].state !== "working" && s.rm[rm].state !== "prepared",
        effect: (s, { rm }) => {
          s.rm[rm].done = true;
        },
      },
      chooseCommit: {
        params: { m: Manager },
        guard: (s, { m }) =>
          s.manager[m] === "waiting" &&
          (m === "first" || s.decision === "hidden") &&
          (RM.every((rm) => s.rm[rm].state === "prepared") ||
            RM.some((rm) => s.rm[rm].state === "committed")),
        effect: (s, { m }) => {
          s.manager[m] = "commit";
        },
      },
      chooseAbort: {
        params: { m: Manager },
        guard: (s, { m }) =>
          s.manager[m] === "waiting" &&
          (m === "first" || s.decision === "hidden") &&
          RM.some((rm) => s.rm[rm].state === "aborted" || s.rm[rm].state === "failed") &&
          !RM.some((rm) => s.rm[rm].state === "committed"),
        effect: (s, { m }) => {
          s.manager[m] = "abort";
        },
      },
      tell: {
        params: { m: Manager },
        guard: (s, { m }) => s.manager[m] === "commit" || s.manager[m] === "abort",
        effect: (s, { m }) => {
          s.decision = s.manager[m] === "commit" ? "commit" : "abort";
          s.manager[m] = m === "first" ? "told" : "done";
        },
      },
      managerFails: {
        guard: (s) => s.manager.first === "told",
        effect: (s) => {
          s.decision = "hidden";
          s.manager.first = "done";
        },
      },
      /** TLC counts the last state's step to itself. */
      end: {
        guard: (s) =>
          RM.every((rm) => s.rm[rm].done) &&
          s.manager.first === "done" &&
          s.manager.backup === "done",
        effect: () => {},
      },
    },
    invariants: {
      consistent: (s) =>
        !RM.some((rm) => s.rm[rm].state === "aborted") ||
        !RM.some((rm) => s.rm[rm].state === "committed"),
    },
    witnesses: { committed: (s) => RM.every((rm) => s.rm[rm].state === "committed") },
    terminal: () => true,
  });
};

export const threeResourceManagers = instance(backupManager, { resourceManagers: 3 });
