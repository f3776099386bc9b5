// Warns of a guarded read that outlasts a heartbeat, since a leader sends none while it reads.

/** Raft's default, which stands in for a protocol that has no setting `heartbeat`. */
const DEFAULT_HEARTBEAT_MS = 40;

/** Returns the shortest time between two heartbeats that a node's configuration allows. */
export const getHeartbeatMs = (config: object): number => {
  const [shortest]: unknown[] = [Reflect.get(config, "heartbeat")].flat();
  return typeof shortest === "number" ? shortest : DEFAULT_HEARTBEAT_MS;
};

/** The heartbeat of the node that is taking a step. Outside a node, no read is too slow. */
let currentHeartbeatMs = Number.POSITIVE_INFINITY;

/** Runs a step of a node. A machine does not know its node, so its reads find the heartbeat here. */
export const withHeartbeat = <T>(heartbeatMs: number, step: () => T): T => {
  const outerMs = currentHeartbeatMs;
  currentHeartbeatMs = heartbeatMs;
  try {
    return step();
  } finally {
    currentHeartbeatMs = outerMs;
  }
};

const warnedMachines = new Set<string>();

/** Warns once for each machine. `startedAt` is a value of `performance.now()`. */
export const warnIfSlow = (machineName: string, startedAt: number, explanation: string): void => {
  const elapsedMs = performance.now() - startedAt;
  if (elapsedMs <= currentHeartbeatMs || warnedMachines.has(machineName)) return;
  warnedMachines.add(machineName);
  globalThis.process?.emitWarning(
    `${machineName}: a read paused the node for ${Math.ceil(elapsedMs)} ms, which is longer than its heartbeat of ${currentHeartbeatMs} ms, and may cause an election. ${explanation} If no read of this machine edits the state, call trustReads(machine) from quorate/kit to run them on the state itself.`,
  );
};
