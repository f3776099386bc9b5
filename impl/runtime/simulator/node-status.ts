// Describes each node for the report of a stall, which is not shrunk to a short trace.
import type { Cluster } from "../cluster.ts";
import type { Core, Protocol } from "../core.ts";

/** Returns text such as "a is leader (term 3); b is down". */
export const describeNodes = <P extends Protocol>(core: Core<P>, { nodes }: Cluster<P>): string =>
  Object.entries(nodes)
    .map(([node, host]) => `${node} is ${host.up ? describeState(core, host.core) : "down"}`)
    .join("; ");

const describeState = <P extends Protocol>(core: Core<P>, state: P["state"]): string => {
  const status = core.standing?.(state);
  const leadership = core.leadership?.(state);
  const details = Object.entries({
    ...(leadership && { leader: leadership.leader ?? "unknown" }),
    ...status?.also,
  }).map(([name, value]) => `${name} ${value}`);
  const role = status?.role ?? leadership?.role ?? "up";
  return details.length === 0 ? role : `${role} (${details.join(", ")})`;
};
