// Decides whether an application reads a clock only for its logs or metrics. Such a reading need not
// show the time that queries have taken, and so does not keep them from commuting.

import { resolve } from "node:path";
import { findPackageName } from "../../loader/project/packages.ts";
import type { Simulation } from "../run/simulation.ts";
import { locateFrame } from "../sandbox/call-site.ts";
import { runOutside } from "../sandbox/host.ts";
import { isLoggedReading } from "./logged-readings.ts";
import type { OwnSources } from "./own-sources.ts";

/** Sequelize 6 times each query and each attempt for its log, and its pool times idle connections. */
const TIMING_FILES =
  /node_modules\/(sequelize\/lib\/dialects\/abstract\/query\.js$|sequelize-pool\/|retry-as-promised\/)/;

/** `declared` is the option `timingOnly`. */
export const isTimingOnly = (frame: NodeJS.CallSite, declared: readonly string[]): boolean =>
  runOutside(() => {
    const script = frame.getFileName()!;
    if (TIMING_FILES.test(script) || isLoggedReading(script, frame.getPosition())) return true;
    if (declared.length === 0) return false;
    const { file, line } = locateFrame(frame);
    const paths = [resolve(file), `${resolve(file)}:${line}`];
    return declared.some(
      (name) => name === findPackageName(script) || paths.includes(resolve(name)),
    );
  });

const FRAMEWORKS = "express|fastify|avvio|@nestjs|koa|hono|axios|undici";
const DRIVERS = "pg|pg-pool|postgres|knex|tarn|generic-pool|kysely|@prisma|\\.prisma";
const MONITORS = "debug|morgan|pino|pino-http|winston|logform|bunyan|prom-client|@opentelemetry";
const INFRASTRUCTURE = new RegExp(
  `^node:|node_modules/(${FRAMEWORKS}|${DRIVERS}|${MONITORS})/(?!.*node_modules/)`,
);

/** Whether the frame is in Node, or in a package that times nearly every request or query. */
export const isInfrastructure = (frame: NodeJS.CallSite): boolean =>
  INFRASTRUCTURE.test(frame.getFileName()!);

/** The ways in which Fastify, Kysely, Sequelize and Prisma hand a duration to the user's code. */
const USES_DURATION =
  /\.elapsedTime\b|\b(getResponseTime|queryDurationMillis|benchmark:\s*true)\b|\$on\(["']query/;

/** Call it at the end of a run. */
export const noteUsedDurations = (simulation: Simulation, sources: OwnSources): void => {
  const at = simulation.isReported ? sources.find(USES_DURATION) : undefined;
  if (at !== undefined)
    simulation.assume("the durations that frameworks and drivers report leave out queries", { at });
};
