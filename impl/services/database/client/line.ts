/**
 * A transaction stands in line for a lock. Once that takes a while it looks whether it waits for itself, in a circle, and whether those
 * in front are still there.
 *
 * Spec: specs/transactions/deadlock-detection.ts, with a centre. Here each transaction that waits is one.
 */
import { lockManager, type Wait } from "../../../transactions/lock-manager.ts";
import { Again } from "./again.ts";
import type { ClientContext } from "./surroundings.ts";
import { backoff } from "./timing.ts";

/** Turns after which it asks why it still waits: most locks are held for less. */
const POLLS_BEFORE_DEADLOCK_CHECK = 5;

const fetchWaits = async ({ ask }: ClientContext, shard: number): Promise<readonly Wait[]> => {
  const answer = await ask.shard(shard, { type: "waits" });
  return answer.type === "graph" ? answer.waits : [];
};

/** Done when the transaction waits for nobody at the shard. Throws `Again` if it is the victim of a deadlock. */
export const waitForLock = async (
  surroundings: ClientContext,
  { name, shard }: { readonly name: string; readonly shard: number },
): Promise<void> => {
  for (let turn = 1; ; turn++) {
    await backoff(surroundings, turn);
    const here = await fetchWaits(surroundings, shard);
    const inFront = here.filter(({ from }) => from === name).map(({ to }) => to);
    if (inFront.length === 0) return;
    if (turn < POLLS_BEFORE_DEADLOCK_CHECK) continue;
    const { shards } = await surroundings.routes.table();
    const others = Array.from({ length: shards }, (_, of) => of).filter((of) => of !== shard);
    const graph = [
      here,
      ...(await Promise.all(others.map((of) => fetchWaits(surroundings, of)))),
    ].flat();
    if (lockManager.victimOf(lockManager.deadlockOf(graph, name)) === name)
      throw new Again("deadlock");
    await Promise.all(inFront.map((other) => surroundings.abandoned.look(other, shard)));
  }
};
