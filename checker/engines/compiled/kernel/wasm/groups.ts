// Which recipes or properties share a memo. Fewer memos are fewer look-ups, but a memo that reads more has more keys to learn.
import { countBits, countCommonBits, unionMasks } from "../../memo/clusters.ts";
import type { ReadMasks } from "./memo.ts";

/** So many bits have few values, whatever they mean. */
const FEW_BITS = 12;
/** A member is compared with so many groups, the latest ones: there can be thousands. */
const MAX_COMPARED_GROUPS = 64;

/** Each member joins the group to whose bits it adds least, if it adds at most this share of its own. The widest come first. */
export const groupByReads = <T>(
  members: readonly T[],
  readsOf: (member: T) => ReadMasks,
  mostAdded: number,
): T[][] => {
  const groups: { members: T[]; reads: ReadMasks; size: number }[] = [];
  const sized = members.map((member) => {
    const reads = readsOf(member);
    return { member, reads, size: countBits(reads) };
  });
  for (const { member, reads, size } of sized.sort((one, other) => other.size - one.size)) {
    let best: (typeof groups)[number] | undefined;
    let least = Number.POSITIVE_INFINITY;
    for (const group of groups.slice(-MAX_COMPARED_GROUPS)) {
      const added = size - countCommonBits(reads, group.reads);
      if (added <= least && (added <= mostAdded * size || group.size + added <= FEW_BITS))
        [best, least] = [group, added];
    }
    if (best === undefined) groups.push({ members: [member], reads, size });
    else {
      best.members.push(member);
      best.reads = unionMasks(best.reads, reads);
      best.size += least;
    }
  }
  return groups.map((group) => group.members);
};
