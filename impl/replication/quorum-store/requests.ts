// What clients ask: whether it makes sense, and whether it was asked before.

import { EARLY } from "../../kit/protocol.ts";
import type { Request } from "../../runtime/core.ts";
import { resumeWrite } from "./coordinator.ts";
import { beginListing } from "./listing.ts";
import { beginOperation, getOperationIndex } from "./operations.ts";
import type { QuorumStore } from "./protocol.ts";
import { getRules, type StoreNode } from "./protocol.ts";
import type { KeyRequest, Result } from "./schema.ts";
import { validateCommand } from "./validation.ts";
import { findWrite, hashCommand, type Write } from "./writes.ts";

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
  const complaint = validateCommand(command, config);
  if (complaint !== null) return answer({ type: "refused", why: complaint });
  if (command.type === "list") return beginListing(node, { session, seq, command });
  onKeyRequest(node, { session, seq, command }, answer);
};

const onKeyRequest = (
  node: StoreNode,
  request: KeyRequest,
  answer: (result: Result) => void,
): void => {
  const { config } = node;
  const rules = getRules(node);
  const { session, seq, command } = request;
  const all = getOperationIndex(node.state);
  const known = all.of(request);
  const underWay = known && rules.isSameRequest(known, request) ? known : undefined;
  const write = findKnownWrite(node, request);
  if (isDifferentCommand(request, underWay?.command ?? command, write)) {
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
    resumeWrite(node, request, command, write);
  else beginOperation(node, request);
};

const findKnownWrite = (node: StoreNode, request: KeyRequest): Write | undefined => {
  const write = findWrite(node.state.writes, request);
  return write && getRules(node).isSameRequest(write, request) ? write : undefined;
};

/** Whether what was asked for under this number was another command. */
const isDifferentCommand = (
  { command }: KeyRequest,
  underWay: KeyRequest["command"],
  write?: Write,
): boolean =>
  (underWay !== command && hashCommand(underWay) !== hashCommand(command)) ||
  (write !== undefined && write.digest !== hashCommand(command));
