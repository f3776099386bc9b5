// How nodes join and leave: one group after the other. Where a group has the change already there is nothing to do, so that whoever was
// interrupted can ask again.
import type { ClusterCommand, ClusterResult } from "../../../kit/log/cluster-commands.ts";
import type { ClientContext } from "./context.ts";

export interface Member {
  readonly id: string;
  /** Where it has joined, as `host:port`; null for a node of the first start. */
  readonly address: string | null;
}

type Group = (command: ClusterCommand) => Promise<ClusterResult>;

const listGroups = async ({ ask, routes }: ClientContext): Promise<readonly Group[]> => {
  const { shards } = await routes.table();
  return [
    (command) => ask.cluster("directory", 0, command),
    ...Array.from(
      { length: shards },
      (_, of): Group =>
        (command) =>
          ask.cluster("shard", of, command),
    ),
  ];
};

const fetchMembers = async (group: Group) => {
  const answer = await group({ type: "members" });
  if (answer.type !== "members") throw new Error(`a group answered with ${answer.type}`);
  return answer.members;
};

/** Those of any group. */
export const listMembers = async (surroundings: ClientContext): Promise<Member[]> => {
  const all = await Promise.all((await listGroups(surroundings)).map(fetchMembers));
  return [...new Map(all.flat().map(({ id, address }) => [id, { id, address }])).values()];
};

const changeMembership = async (
  surroundings: ClientContext,
  command: ClusterCommand,
  isDone: (member?: Member) => boolean,
): Promise<void> => {
  for (const group of await listGroups(surroundings)) {
    const members = await fetchMembers(group);
    if (isDone(members.find((one) => one.votes && "id" in command && one.id === command.id)))
      continue;
    const answer = await group(command);
    if (answer.type === "refused") throw new RangeError(answer.why);
  }
};

export const addMember = (
  surroundings: ClientContext,
  id: string,
  address: string,
): Promise<void> =>
  changeMembership(
    surroundings,
    { type: "add-member", id, address },
    (member) => member?.address === address,
  );

export const removeMember = (surroundings: ClientContext, id: string): Promise<void> =>
  changeMembership(surroundings, { type: "remove-member", id }, (member) => member === undefined);
