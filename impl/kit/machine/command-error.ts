// The error with which a node stops when `apply` throws for a write.
import type { ApplyError } from "../state-machine.ts";
import { type Replica, ReplicaError } from "./replica.ts";

const ADVICE =
  "To recover, make `apply` check for this case before its first edit and return a result, keep its `version`, and start all nodes again. " +
  "Do not catch the error instead, because that keeps the edits that came before it.";

/** Adds the place in the log, if it is known, and the ways to recover. */
export const explainApplyError = (
  { message, cause }: ApplyError,
  replica: Replica,
  index: number | undefined,
): ReplicaError => {
  const place = index === undefined ? "the log" : `entry ${index} of the log`;
  const skip =
    index === undefined
      ? ""
      : ` Without new code, back up the folders of the stopped nodes, and restore them with --skip ${index}.`;
  return new ReplicaError(
    replica,
    `${message}. The command is in ${place}, and may have changed the state halfway. ${ADVICE}${skip}`,
    { cause },
  );
};
