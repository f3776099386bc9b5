/**
 * Primary-backup replication with crashes: clients are answered if the view server is up, and no crash interrupts a repair.
 *
 * The protocol is the one in primary-backup.ts. A crashed server takes no steps and sends no replies, so its primary or its
 * clients wait for the next view. Only the view server can create one, so an unreplicated view server is a single point of
 * failure. And it waits until a view is acknowledged, so a crash before that can block the clients forever, even if the
 * primary is up. A single crash is enough if it hits the first backup. primary-backup-on-disk.ts does not wait.
 *
 * Source:     As for primary-backup.ts.
 * Simplified: A crashed server stays down. The view server is one state machine that is available while a majority of its
 *            replicas is up, as it would be on Raft. The number of views is bounded, so replies are guaranteed only if the view
 *            server makes no unnecessary view changes (`exact`).
 */
import { boolean, type GuardState, type Id, leadsTo, listOf, mapOf, range, record, spec, when } from "../../language/index.ts";
import { observeClients } from "../../observe-clients.ts";
import { initOf, variantOf, withFields } from "../../variant.ts";
import { refinesLog } from "../log-refinement.ts";
import { type PlainPrimaryBackup, plainPrimaryBackup } from "./primary-backup.ts";

export interface PrimaryBackup extends PlainPrimaryBackup {
  /** The view server replaces only servers that are down. */
  readonly exact?: boolean;
  /** The maximum number of servers that crash. */
  readonly faults?: number;
  /** The number of view server replicas. At most `viewFaults` of them crash. */
  readonly viewServers?: number;
  readonly viewFaults?: number;
  /** Records the answers, and also checks that the protocol refines replicated-log.ts. */
  readonly refines?: boolean;
}

export const primaryBackup = (constants: PrimaryBackup) => {
  const { exact = false, faults = 0, viewServers = 1, viewFaults = 0, refines = false } = constants;
  const plain = plainPrimaryBackup(constants);
  const { changeView, learnView, giveState, acknowledgeView, forward, answer } = plain.actions;
  const Server = plain.state.server.keys;
  const [, second] = Server.values;
  const Operation = plain.state.operation.keys;
  const init = initOf(plain);

  const state = {
    viewServer: record({ replicasUp: range(0, viewServers), ...plain.state.viewServer.fields }),
    server: mapOf(Server, record({ up: boolean, ...plain.state.server.values.fields })),
    operation: plain.state.operation,
    faultsLeft: range(0, faults),
    viewFaultsLeft: range(0, viewFaults),
    history: plain.state.history,
  };
  type State = GuardState<typeof state>;
  type S = Id<"server">;

  const isUp = (s: State, p: S | null) => p !== null && s.server[p].up;
  const up = (s: State, { p }: { p: S }) => isUp(s, p);
  const backupUp = (s: State, { p }: { p: S }) => isUp(s, s.server[p].view.backup);
  /** A majority of the view server's replicas is up. */
  const running = (s: State) => s.viewServer.replicasUp * 2 > viewServers;

  /** A change is a repair if the current view lacks a live server, and the new one has only live servers, and a backup if it can. */
  const isRepair = (s: State, { primary, backup }: { primary: S; backup: S | null }) => {
    const { view } = s.viewServer;
    const isBetter = backup === null ? !Server.some((p) => p !== primary && isUp(s, p)) : isUp(s, backup);
    return isUp(s, primary) && isBetter && !(isUp(s, view.primary) && isUp(s, view.backup));
  };

  const somePending = (s: State) => Operation.some((op) => s.operation[op] === "pending");
  const nonePending = (s: State) => !somePending(s);

  const withCrashes = spec({
    name: "primary-backup",

    state,

    init: {
      ...init,
      viewServer: { replicasUp: viewServers, ...init.viewServer },
      server: withFields(init.server, { up: true }),
      faultsLeft: faults,
      viewFaultsLeft: viewFaults,
    },

    actions: {
      ...plain.actions,

      // Every server involved in a step must be up.

      changeView: { ...changeView, guard: { running, ...changeView.guard, needed: exact ? isRepair : () => true } },
      learnView: { ...learnView, guard: { up, running, ...learnView.guard } },
      giveState: { ...giveState, guard: { up, ...giveState.guard, backupUp } },
      acknowledgeView: { ...acknowledgeView, guard: { up, running, ...acknowledgeView.guard } },
      forward: { ...forward, guard: { up, ...forward.guard, backupUp } },
      answer: { ...answer, guard: { up, ...answer.guard } },

      // Faults.

      crash: {
        when: faults > 0,
        role: "fault",
        environment: true,
        params: { p: Server },
        guard: (s, { p }) => s.faultsLeft > 0 && s.server[p].up,
        withoutBound: (s, { p }) => s.server[p].up,
        effect: (s, { p }) => {
          s.server[p].up = false;
          s.faultsLeft--;
        },
      },

      crashViewServer: {
        when: viewFaults > 0,
        role: "fault",
        environment: true,
        guard: (s) => s.viewFaultsLeft > 0,
        withoutBound: () => true,
        effect: (s) => {
          s.viewServer.replicasUp--;
          s.viewFaultsLeft--;
        },
      },
    },

    /** No state counts as a deadlock. The liveness property checks that operations are answered. */
    terminal: () => true,

    steps: {
      /** A view is replaced only after its primary knows it and its backup has the state. */
      viewWaits: (before, after) => {
        const { number, primary, backup } = before.viewServer.view;
        const knows = (p: typeof primary) => p === null || before.server[p].view.number >= number;
        return after.viewServer.view.number === number || (knows(primary) && knows(backup));
      },
    },

    fairness: {
      changeView: "weak",
      learnView: "weak",
      giveState: "weak",
      acknowledgeView: "weak",
      forward: "weak",
      answer: "weak",
    },

    liveness: {
      /** Every operation is eventually answered. */
      answered: when(exact, leadsTo(somePending, nonePending)),
    },

    witnesses: {
      /** The original backup is promoted to primary and keeps the earlier operations. */
      promoted: (s) => {
        const { view, isReady, log } = s.server[second];
        const isBacked = view.backup === null || (isUp(s, view.backup) && s.server[view.backup].view.number === view.number);
        return isUp(s, second) && view.primary === second && isReady && isBacked && log.length > 1;
      },
    },
  });

  // A backup accepts operations that may never take effect, so only what a primary answers from counts as applied.
  const Log = listOf(range(0, Operation.size - 1), { atMost: Operation.size });
  return observeClients(refines, variantOf(plain, withCrashes), {
    state: { committed: Log, answeredFrom: mapOf(Server, Log) },
    init: { committed: [], answeredFrom: [] },
    on: {
      answer: (observed, s, { p, op }) => {
        const executed = [...s.server[p].log, op];
        const commands = executed.slice(0, executed.indexOf(op) + 1).map((one) => Operation.values.indexOf(one));
        observed.committed.push(...commands.slice(observed.committed.length));
        observed.answeredFrom[p] = commands;
      },
    },
    refines: {
      replicatedLog: refinesLog(refines, Server, { entries: Operation.size, commands: Operation.size }, (s) => ({
        log: s.observed.committed,
        applied: (p) => s.observed.answeredFrom[p],
      })),
    },
  });
};
