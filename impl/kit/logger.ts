// Passes a node's events to a structured logger.
import type { Protocol } from "../runtime/core.ts";
import { formatNodeEvent, type NodeEvent } from "../runtime/server/node-event.ts";

/** Each entry has `node`, `event` and the event's own fields. A pino logger fits, as does `console`. */
export type Logger = Readonly<
  Record<"info" | "warn" | "error", (fields: Record<string, unknown>, message: string) => void>
>;

/** Any other kind of event is a warning. */
const LEVELS: Partial<Record<NodeEvent<Protocol>["kind"], keyof Logger>> = {
  opened: "info",
  listening: "info",
  connected: "info",
  accepted: "info",
  closed: "info",
  leadership: "info",
  stopping: "info",
  stopped: "info",
  failed: "error",
};

const MACHINE_LEVELS = { info: "info", warning: "warn", alarm: "error" } as const;

export const logEvent = <P extends Protocol>(
  logger: Logger,
  node: string,
  event: NodeEvent<P>,
): void => {
  const message = formatNodeEvent(event);
  if (message === undefined) return;
  if (event.kind === "machine")
    return logger[MACHINE_LEVELS[event.level]]({ node, event: event.kind }, message);
  const { kind, ...fields } = event;
  logger[LEVELS[kind] ?? "warn"]({ ...fields, node, event: kind }, message);
};

/** For a node without a logger, whose failure would otherwise go unnoticed. */
export const printIfError = <P extends Protocol>(node: string, event: NodeEvent<P>): void => {
  if (event.kind === "failed" || (event.kind === "machine" && event.level === "alarm"))
    process.stderr.write(`quorate: node ${node} ${formatNodeEvent(event)}\n`);
};
