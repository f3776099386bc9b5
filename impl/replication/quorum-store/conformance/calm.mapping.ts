// Declares the guarantees of the quorum store while there are no faults.

import { type CalmOf, PROMPT_REPLIES } from "../../../kit/conformance/calm.mapping.ts";
import type { Call } from "../../../runtime/simulator/calm.ts";
import type { QuorumStoreConfig } from "../config.ts";
import { compareVersions, getStored } from "../copies.ts";
import type { KeyCommand, List } from "../schema.ts";
import type { store } from "../store.ts";

type Command = KeyCommand | List;
type States = Readonly<Record<string, ReturnType<typeof store.initial>>>;

const MAX_ROUND_TRIP_MS = 15;
/** Even with the lowest limit, an operation backs off for 5, 10, 20 and 40 ms before it gives up. */
const MIN_BACKOFF_MS = 75;
/** All attempts of an operation take less than this with the default timers. */
const MAX_BACKOFF_MS = 10_000;

const listRivals = ({ command, overlapping }: Call<Command>): Call<Command>[] =>
  overlapping.filter(
    ({ command: other }) => "key" in other && "key" in command && other.key === command.key,
  );

/** Whether a request races with a `cas` on its key, or with a read that a `cas` has made claim it. */
const racesWithCas = (call: Call<Command>): boolean => {
  const rivals = new Set(listRivals(call));
  for (const rival of rivals)
    if (rival.command.type === "get") for (const other of listRivals(rival)) rivals.add(other);
  return rivals.size > 0 && [call, ...rivals].some(({ command }) => command.type === "cas");
};

const hasUsedAllAttempts = (call: Call<Command>): boolean =>
  racesWithCas(call) && (call.answeredMs ?? 0) - call.sentMs >= MIN_BACKOFF_MS;

/** Whether a failed `cas` has left a promise that the first phase of a write can miss. */
const missesOldPromise = (
  { node, command }: Call<Command>,
  states: States,
  read: number,
): boolean => {
  if (command.type !== "put" && command.type !== "delete") return false;
  const promises = new Map(
    Object.entries(states).map(([id, { copies }]) => [
      id,
      getStored(copies, command.key)?.promised,
    ]),
  );
  return [...promises.values()].some((promise) => {
    const unaware = [...promises].filter(
      ([, other]) => promise && (!other || compareVersions(other, promise) < 0),
    );
    return unaware.length >= (command.r ?? read) && unaware.some(([id]) => id === node);
  });
};

/** Whether a replica has turned the request down for a promise, which may be an old one. */
const isOutbid = ({ node, session }: Call<Command>, states: States): boolean =>
  Object.values(states[node].operations).some(
    (operation) =>
      operation.session === session &&
      (operation.outbid !== undefined || (operation.attempts ?? 0) > 0),
  );

/** An operation outlives a client that gave up, and can block or outbid a later request. */
const findBusyCoordinator = (states: States): string | undefined => {
  for (const [node, { operations, listings }] of Object.entries(states))
    for (const { session } of [...Object.values(operations), ...Object.values(listings)])
      return `${node} has not finished a request from ${session}`;
  return undefined;
};

/** Returns the option `calm` for nodes with these settings. */
export const createCalm = (
  { limits, read }: QuorumStoreConfig,
  countNeededReplicas: (command: Command) => number,
): CalmOf<typeof store> => {
  const lacksReplicas = ({ command }: Call<Command>, states: object): boolean =>
    countNeededReplicas(command) > Object.keys(states).length;
  const isAtLimit = ({ node, overlapping }: Call<Command>): boolean =>
    overlapping.filter((other) => other.node === node).length >= limits.operations;
  return {
    ...PROMPT_REPLIES,
    failures: ["unknown", "unavailable", "refused"],
    unready: findBusyCoordinator,
    mayFail: (call, states) => {
      if (lacksReplicas(call, states)) return true;
      if (call.result.type === "unavailable")
        return call.result.why.includes("its limit") ? isAtLimit(call) : hasUsedAllAttempts(call);
      if (call.result.type !== "unknown" || call.command.type === "get") return false;
      return racesWithCas(call) || missesOldPromise(call, states, read);
    },
    extraTimeMs: (call, states, history) => {
      if (lacksReplicas(call, states) || racesWithCas(call) || isOutbid(call, states))
        return MAX_BACKOFF_MS;
      if (call.command.type !== "list") return 0;
      // With tiny chunks, a listing takes a round trip for each key.
      const keys = new Set(history.map(({ command }) => "key" in command && command.key));
      return keys.size * MAX_ROUND_TRIP_MS;
    },
  };
};
