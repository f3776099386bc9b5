import type { Progress } from "../result.ts";

/** How far a search is, in one line: `1.2 M states, 350 k/s, queue 40 k, depth 12 (+30 %), 3 s  raft/3-2`. In brackets: by how much this depth is larger than the one before. */
export const formatProgress = (target: string, progress: Progress, columns: number): string => {
  const { states, depth, queue, seconds, growth } = progress;
  const rate = seconds > 0 ? states / seconds : 0;
  const line = `${abbreviateCount(states)} states, ${abbreviateCount(rate)}/s, queue ${abbreviateCount(queue)}, depth ${depth}${formatGrowth(growth)}, ${Math.floor(seconds)} s  ${target}`;
  return line.slice(0, Math.max(0, columns - 1));
};

const formatGrowth = (growth: number | undefined): string => {
  if (growth === undefined) return "";
  const more = Math.round((growth - 1) * 100);
  return ` (${more < 0 ? "-" : "+"}${Math.abs(more)} %)`;
};

const abbreviateCount = (count: number): string => {
  if (count >= 1e6) return `${(count / 1e6).toFixed(1)} M`;
  return count >= 1e4 ? `${Math.round(count / 1e3)} k` : String(Math.round(count));
};
