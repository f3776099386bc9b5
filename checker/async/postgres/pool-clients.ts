// Warns of a client that an application takes from a pool of `pg` and never gives back. A schedule
// has too few requests to exhaust the pool, but production has enough.

import type { EventEmitter } from "node:events";
import { Actor } from "../run/actor.ts";
import { Simulation } from "../run/simulation.ts";
import { findCallSite } from "../sandbox/call-site.ts";
import { contexts } from "../sandbox/host.ts";

export const isPoolModule = (path: string): boolean =>
  path.endsWith("/node_modules/pg-pool/index.js");

/** Call it once with the exports of each copy of that module. */
export const watchPoolClients = (exports: unknown): void => {
  const { prototype } = Object(exports);
  const { connect } = prototype;
  prototype.connect = function (this: EventEmitter, ...args: unknown[]) {
    const connecting = connect.apply(this, args);
    const actor = contexts.getStore()?.host;
    if (!(actor instanceof Actor && actor.environment instanceof Simulation)) return connecting;
    const simulation = actor.environment;
    // A client that is taken at startup is meant to be kept. `pool.query` passes a callback.
    if (args.length > 0 || simulation.applications.starting.length > 0) return connecting;
    const at = findCallSite();
    const check = (client: EventEmitter, isReleased: () => boolean) => {
      if (isReleased() || actor.isDead || client.listenerCount("notification") > 0) return;
      simulation.coverage.warnUnlessEver(
        false,
        `a client of pool.connect()${at ? ` at ${at.file}:${at.line}` : ""}`,
        "was not released by the end of a schedule, so the pool will run out. Call release in a finally block",
      );
    };
    void connecting.then(
      (client: EventEmitter) => {
        let isReleased = false;
        const onRelease = (_: unknown, released: unknown) => {
          if (released !== client) return;
          isReleased = true;
          this.off("release", onRelease);
        };
        this.on("release", onRelease);
        simulation.finalChecks.push(() => check(client, () => isReleased));
      },
      () => {},
    );
    return connecting;
  };
};
