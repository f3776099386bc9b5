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

/** A queue that empties within this time needs no hold. */
const MAX_QUEUE_MS = 100;

const MAX_HOLD_MS = 500;

/** A longer turn counts as only this much of a hold, because it finishes requests from before. */
const MAX_COUNTED_TURN_MS = 100;

/** Returns the function to call for each new connection. */
export const watchBacklog = (setHold: (isHolding: boolean) => void): (() => void) => {
  let isWatching = false;
  let hasNewCaller = false;
  let nextHoldAt = 0;

  /** Waits for the end of a turn, and returns whether that has brought a connection. */
  const awaitCaller = async (): Promise<boolean> => {
    hasNewCaller = false;
    await endTurn();
    return hasNewCaller;
  };

  const holdClients = async (): Promise<void> => {
    setHold(true);
    let heldMs = 0;
    for (let hasQueue = true; hasQueue && heldMs < MAX_HOLD_MS; ) {
      const startedAt = performance.now();
      hasQueue = await awaitCaller();
      heldMs += Math.min(performance.now() - startedAt, MAX_COUNTED_TURN_MS);
    }
    nextHoldAt = performance.now() + heldMs;
    setHold(false);
  };

  const watch = async (): Promise<void> => {
    isWatching = true;
    nextHoldAt = Math.max(nextHoldAt, performance.now() + MAX_QUEUE_MS);
    await endTurn();
    while (await awaitCaller()) if (performance.now() >= nextHoldAt) await holdClients();
    isWatching = false;
  };

  return () => {
    hasNewCaller = true;
    if (!isWatching) void watch();
  };
};

const endTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
