// Who belongs to the cluster. An entry of the log may say so anew, and a node goes by the latest in its log, committed or not.
import type { Configuration, Member } from "../../kit/log/log.ts";
import type { NodeId } from "../../runtime/core.ts";

export type { Configuration, Member };

/** At least one: the last that is committed, and those after it. */
type Configurations = readonly Configuration[];

export const initialConfiguration = (nodes: readonly NodeId[]): Configuration => ({
  index: -1,
  members: nodes.map((id) => ({ id, address: null, votes: true })),
});

export const latestConfiguration = ({
  configurations,
}: {
  readonly configurations: Configurations;
}): Configuration => configurations[configurations.length - 1];

/** The configuration at an index that is committed, or before it. */
export const configurationAt = (configurations: Configurations, index: number): Configuration =>
  configurations.findLast((one) => one.index <= index) ?? configurations[0];

/** Also those who leave, or may not have joined yet, as long as that is not committed. */
export const allMembers = ({
  configurations,
}: {
  readonly configurations: Configurations;
}): readonly Member[] => {
  if (configurations.length === 1) return configurations[0].members;
  const all = new Map(
    configurations.flatMap(({ members }) => members.map((member) => [member.id, member])),
  );
  return [...all.values()];
};

const isVoter = ({ members }: Configuration, id: NodeId): boolean =>
  members.some((member) => member.votes && member.id === id);

export const hasVote = (log: { readonly configurations: Configurations }, id: NodeId): boolean =>
  isVoter(latestConfiguration(log), id);

/**
 * Who is removed may be needed once more, as long as the others do not know of it: only its log has the entry, so only it can be
 * elected (section 4.2.2 of Ongaro's thesis).
 */
export const canCampaign = (
  { configurations }: { readonly configurations: Configurations },
  id: NodeId,
): boolean => configurations.some((one) => isVoter(one, id));

export const listVoters = ({ members }: Configuration): readonly NodeId[] =>
  members.filter((member) => member.votes).map(({ id }) => id);

export const isMajority = (configuration: Configuration, nodes: readonly NodeId[]): boolean => {
  const voters = listVoters(configuration);
  return voters.filter((id) => nodes.includes(id)).length * 2 > voters.length;
};
