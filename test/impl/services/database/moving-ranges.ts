import type { Cluster } from "./cluster.ts";

/**
 * Splits, moves and merges ranges at these keys until `isOver`, which receives the number of moves,
 * returns true.
 */
export const moveRanges = async (
  cluster: Cluster,
  keys: readonly string[],
  isOver: (moves: number) => boolean,
): Promise<void> => {
  const { draw, time } = cluster;
  const db = cluster.client();
  let moves = 0;
  const move = async (key: string): Promise<void> => {
    const range = (await db.ranges()).find(({ from }) => from === key);
    if (range === undefined) return db.split(key);
    if (draw.chance(0.2)) return db.merge(key);
    await db.move(key, (range.shard + 1) % 3);
    moves++;
  };
  while (!isOver(moves)) {
    // A random merge may be invalid, and nodes may be down.
    await move(keys[draw.choose(keys.length)]).catch(() => undefined);
    await time.sleep(draw.choose(500));
  }
};
