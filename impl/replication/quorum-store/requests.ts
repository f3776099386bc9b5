// What clients ask: whether it makes sense, and whether it was asked before.

import { EARLY } from "../../kit/protocol.ts";
import type { Request } from "../../runtime/core.ts";
import { complaintOf } from "./complaint.ts";
import { goOnWith } from "./coordinator.ts";
import { digestOf } from "./digest.ts";
import { beginListing } from "./listing.ts";
import type { Keyed, Result } from "./messages.ts";
import { rulesOf, type StoreNode } from "./node.ts";
import { begin } from "./operations.ts";
import type { QuorumStore } from "./protocol.ts";
import { underWayIn } from "./under-way.ts";
import { recall, type Write } from "./writes.ts";

/**
 * A write that is asked for again, of the same node, is the same write, though the node has restarted since: it has one version
 * at most, and its client is told of that. This holds as long as the node has not begun `limits.writes` others; and of another
 * node it would be another write. For two nodes to agree on the version would be consensus, which quorums of registers cannot
 * give: so a client that has asked one node for a write asks that one again, or takes the outcome for unknown.
 *
 * A read that is asked for again while it is under way is not begun again; later it is another read, which does no harm. A change that
 * depends on the value is not remembered either: its client asks once.
 */
export const onRequest = (node: StoreNode, request: Request<QuorumStore>): void => {
  const { config } = node;
  const { session, seq, command } = request;
  const answer = (result: Result) => node.reply({ session, seq }, result, EARLY);
  const complaint = complaintOf(command, config);
  if (complaint !== null) return answer({ type: "refused", why: complaint });
  if (command.type === "list") return beginListing(node, { session, seq, command });
  onAsked(node, { session, seq, command }, answer);
};

const onAsked = (node: StoreNode, request: Keyed, answer: (result: Result) => void): void => {
  const { config } = node;
  const rules = rulesOf(node);
  const { session, seq, command } = request;
  const all = underWayIn(node.state);
  const known = all.of(request);
  const underWay = known && rules.isSameRequest(known, request) ? known : undefined;
  const write = knownWrite(node, request);
  if (isAnother(request, underWay?.command ?? command, write)) {
    const why = `request ${seq} of session ${JSON.stringify(session)} was another command; number a new request anew`;
    return answer({ type: "refused", why });
  }
  if (underWay) return;
  if (write && rules.isDone(write)) return answer({ type: "written", version: write.version });

  const { operations } = config.limits;
  if (all.size >= operations) {
    const why = `this node has ${operations} operations under way, and takes no more`;
    return answer({ type: write ? "unknown" : "unavailable", why });
  }
  if (write && (command.type === "put" || command.type === "delete"))
    goOnWith(node, request, command, write);
  else begin(node, request);
};

const knownWrite = (node: StoreNode, request: Keyed): Write | undefined => {
  const write = recall(node.state.writes, request);
  return write && rulesOf(node).isSameRequest(write, request) ? write : undefined;
};

/** Whether what was asked for under this number was another command. */
const isAnother = ({ command }: Keyed, underWay: Keyed["command"], write?: Write): boolean =>
  (underWay !== command && digestOf(underWay) !== digestOf(command)) ||
  (write !== undefined && write.digest !== digestOf(command));
