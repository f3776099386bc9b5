// Lets callers in while the clients that are already connected keep a node busy.
//
// Node.js accepts only one connection in each turn of its event loop. Suppose that 300 clients
// reconnect after a pause. The first hundred get in, and their writes make each turn last 100 ms.
// The others would now queue for 20 seconds in the system's backlog, but each gives up after five and
// joins the queue again. So the node accepts only dead connections, and peers wait behind them too.
//
// The node cannot see the queue, but a turn without a connection shows that it is empty. If there has
// been none for a while, the node *holds* its clients: it reads no requests, which makes the turns
// short. A hold has a limit, and clients then get as much time, so endless callers cannot stall them.
//
// The turns of a follower may stay long, because it applies the writes of other nodes' clients. So
// after a long turn, peers are held too, for as long as that turn took. They keep half of the time.
//
// With TLS even that may be too slow, because a caller who has given up still costs a handshake. So a
// queue that has grown old is *shed*: closed without handshakes. Its callers return with new timeouts.

/** The number of connections that the system queues. */
export const MAX_BACKLOG = 511;

/** Says whose connections are not read. */
export type Hold = "nobody" | "clients" | "all";

/** A queue that empties within this time needs no hold. */
const MAX_QUEUE_MS = 100;

const MAX_HOLD_MS = 500;

/** A longer turn counts as only this much of a hold, because it finishes requests from before. */
const MAX_COUNTED_TURN_MS = 100;

/** A shorter turn is no reason to hold peers. */
const MIN_LONG_TURN_MS = 20;

export interface BacklogOptions {
  setHold(hold: Hold): void;
  setShedding(isShedding: boolean): void;
  /** The queue is shed once its first caller may have waited this long. */
  readonly maxWaitMs: number;
}

/** Returns the function to call for each new connection, including one that is shed. */
export const watchBacklog = ({ setHold, setShedding, maxWaitMs }: BacklogOptions): (() => void) => {
  let isWatching = false;
  let hasNewCaller = false;
  let nextHoldAt = 0;
  /** A round ends once everyone has left who can have been in the queue when it began. */
  let round = { startedAt: 0, callers: 0, isShedding: false };

  const startRound = (isShedding: boolean): void => {
    round = { startedAt: performance.now(), callers: 0, isShedding };
    setShedding(isShedding);
  };

  /** Waits for the end of a turn, and returns whether that has brought a connection. */
  const awaitCaller = async (): Promise<boolean> => {
    hasNewCaller = false;
    await endTurn();
    if (!hasNewCaller || round.callers >= MAX_BACKLOG) startRound(false);
    else if (!round.isShedding && performance.now() - round.startedAt > maxWaitMs) startRound(true);
    return hasNewCaller;
  };

  const drainQueue = async (): Promise<void> => {
    let heldMs = 0;
    let peersHeldUntil = 0;
    for (let hasQueue = true; hasQueue && heldMs < MAX_HOLD_MS; ) {
      const startedAt = performance.now();
      const holdsPeers = startedAt < peersHeldUntil;
      setHold(holdsPeers ? "all" : "clients");
      hasQueue = await awaitCaller();
      const turnMs = performance.now() - startedAt;
      if (!holdsPeers && turnMs >= MIN_LONG_TURN_MS) peersHeldUntil = performance.now() + turnMs;
      heldMs += Math.min(turnMs, MAX_COUNTED_TURN_MS);
    }
    nextHoldAt = performance.now() + heldMs;
    setHold("nobody");
  };

  const watch = async (): Promise<void> => {
    isWatching = true;
    nextHoldAt = Math.max(nextHoldAt, performance.now() + MAX_QUEUE_MS);
    await endTurn();
    startRound(false);
    while (await awaitCaller()) if (performance.now() >= nextHoldAt) await drainQueue();
    isWatching = false;
  };

  return () => {
    hasNewCaller = true;
    round.callers++;
    if (!isWatching) void watch();
  };
};

const endTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
