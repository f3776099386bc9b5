/**
 * A saga with compensation: an orchestrator calls services in order, and undoes their work in reverse if a call fails.
 *
 * A call that timed out may still be on its way, so it is compensated too. It is tempting to let a service ignore a
 * compensation when it has nothing to undo. The delayed request then arrives, and its work stays forever. So the service records
 * the cancellation, and refuses the request when it comes.
 *
 * Source:     Garcia-Molina and Salem, "Sagas", SIGMOD 1987.
 * Simplified: There is one saga. A refusal looks like a timeout to the orchestrator. A compensation is one step, which stands
 *             for retrying it until it succeeds.
 * Added:      A call that timed out is compensated too, and a service records a cancellation that arrives before the request.
 *             The paper's sagas are run by a database system, whereas these calls cross a network.
 */
import { boolean, eventually, mapOf, oneOf, program, setOf } from "../language/index.ts";

export interface Saga {
  /** The names of the services, in the order in which they are called. */
  readonly services: readonly string[];
  /** Whether a service records a cancellation that arrives before the request. */
  readonly tombstones: boolean;
  /** Whether a compensation and its entry in the log are two steps, so that a crash can come between them. */
  readonly logsSeparately?: boolean;
}

export const saga = ({ services, tombstones, logsSeparately = false }: Saga) => {
  const Service = oneOf(...services);
  const after = (service: string): string | undefined => services[services.indexOf(service) + 1];
  const before = (service: string): string | undefined => services[services.indexOf(service) - 1];

  /** Moves the log on to the previous service, or ends the saga after the first. */
  const logCompensated = (log: { status: string; current: string }): void => {
    const previous = before(log.current);
    if (previous === undefined) log.status = "aborted";
    else log.current = previous;
  };

  return program({
    name: "saga",

    state: {
      /** The orchestrator's log, which survives its crashes. */
      status: oneOf("running", "compensating", "completed", "aborted"),
      current: Service,
      /** The requests that are on their way. */
      requests: setOf(Service),
      work: mapOf(Service, oneOf("none", "applied", "cancelled")),
    },
    init: { status: "running", current: services[0], requests: [], work: "none" },

    processes: (process) => ({
      orchestrator: process({
        crashes: true,
        fair: "strong",
        once: {
          readLog: (s, me) => {
            if (s.status === "compensating") me.goto("compensate");
          },
          call: (s) => s.requests.add(s.current),
          awaitReply: {
            choose: { timedOut: boolean },
            guard: (s, me) => me.timedOut || s.work[s.current] === "applied",
            effect: (s, me) => {
              const next = after(s.current);
              if (me.timedOut) {
                s.status = "compensating";
              } else if (next === undefined) {
                s.status = "completed";
                me.goto("done");
              } else {
                s.current = next;
                me.goto("call");
              }
            },
          },
          compensate: (s, me) => {
            if (tombstones || s.work[s.current] === "applied") s.work[s.current] = "cancelled";
            if (logsSeparately) return;
            logCompensated(s);
            if (s.status !== "aborted") me.goto("compensate");
          },
          logCompensation: {
            when: logsSeparately,
            effect: (s, me) => {
              logCompensated(s);
              if (s.status !== "aborted") me.goto("compensate");
            },
          },
        },
      }),

      service: process({
        each: Service,
        loop: {
          handle: {
            choose: { accepts: boolean },
            guard: (s, me) => s.requests.has(me.id),
            effect: (s, me) => {
              s.requests.remove(me.id);
              if (me.accepts && s.work[me.id] === "none") s.work[me.id] = "applied";
            },
          },
        },
      }),
    }),

    terminal: (s) => s.orchestrator.at === "done",

    invariants: {
      /** A completed saga has done all of its work, and an aborted one has left none behind. */
      allOrNothing: (s) =>
        s.status === "running" ||
        s.status === "compensating" ||
        Service.every((service) => (s.work[service] === "applied") === (s.status === "completed")),
    },

    liveness: {
      /** The saga is eventually completed or aborted. */
      ends: eventually((s) => s.status === "completed" || s.status === "aborted"),
    },

    witnesses: {
      /** Every service does its work. */
      completes: (s) => s.status === "completed",
    },
  });
};
