// Completes the result of a search that was limited to some size of the networks (room.ts).
import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { CAPACITY_ASSUMPTION } from "../../../specs/language/system/compile/clock.ts";
import { canLoseAnyMessage } from "../../core/model/definition/network-room.ts";
import { isSystem } from "../../core/model/definition/systems.ts";
import type { Result } from "../../core/result.ts";
import { hasRoom, type Schema } from "../../core/runner/schema/schema.ts";
import { getOverflow } from "./build-result.ts";

const PILE_UP_GUIDE =
  "node_modules/quorate/docs/reference/networks.md#keep-messages-from-piling-up";
const QUERY_ADVICE =
  "If a property reads s.network, write it with some or every, as in s.network.every((m) => …), and not with a loop or a sum";

/** The counts stay those of the limited search, and the merged states say what holds beyond its size. */
export const addProofForAnySize = (limited: Result, { merged, assumptions }: Result): Result => {
  const holds = Object.keys(limited.properties).filter(
    (name) => merged!.holds.includes(name) || limited.merged?.holds.includes(name),
  );
  const allAssumptions = limited.assumptions ?? assumptions;
  return {
    ...limited,
    ...(allAssumptions && { assumptions: allAssumptions }),
    merged: { ...limited.merged, ...merged!, holds },
  };
};

/** Removes the assumption of a system with a clock about the messages in flight, from a proof for any number. */
export const omitCapacity = (result: Result): void => {
  const assumptions = result.assumptions?.filter((one) => !one.endsWith(CAPACITY_ASSUMPTION));
  // Spreading would drop the members of a result that are not enumerable.
  Object.assign(result, { assumptions });
};

/** `last` is the result of the search that was to decide the larger sizes, and has not. */
export const leaveLargerSizesOpen = (
  limited: Result,
  searched: Instance<AnySpec>,
  size: number,
  last: Result,
): Result => {
  const { strength: _, merged: __, skipped: ___, ...counts } = limited;
  const properties = Object.entries(limited.properties).map(([name, { kind, verdict }]) => {
    const isReached = kind === "witness" && verdict === "verified";
    return [name, { kind, verdict: isReached ? verdict : "incomplete" }];
  });
  const open = {
    ...counts,
    verdict: "incomplete",
    properties: Object.fromEntries(properties),
    violations: [],
    mismatches: [],
  } as const;
  const { stoppedBy } = last;
  if (stoppedBy === "time" || stoppedBy === "interrupted")
    return {
      ...open,
      stoppedBy,
      message: `the check of more than ${size} messages in flight did not end, because ${last.message}`,
    };
  const found = getOverflow(limited)
    ? `${getOverflow(limited)!.network} outgrows every size that was tried`
    : `no violation was found, but nothing is proved for more than ${size} messages in flight`;
  const cause = `${found}${describeObstacle(last)}`;
  // The author of a system cannot bound its network.
  if (isSystem(searched)) {
    const mayBeQuery = last.merged !== undefined && !last.merged.coversAnyCapacity;
    return { ...open, message: mayBeQuery ? `${cause}. ${QUERY_ADVICE}` : cause };
  }
  const advice = getOverflow(limited) ? "" : adviseOnBound(searched, size);
  return {
    ...open,
    message: `${cause}. ${advice}To keep retries from piling up, see ${PILE_UP_GUIDE}`,
  };
};

const describeObstacle = ({ engine, merged, skipped = [] }: Result): string => {
  if (engine !== "merged" || merged === undefined) return "";
  const [reason] = Object.values(merged.undecided);
  if (reason !== undefined) return `, because ${reason.replace(/\.$/, "")}`;
  if (!merged.coversAnyCapacity)
    return ", because the proof with merged messages depends on their number";
  return skipped.some(({ check }) => check === "finish")
    ? ", because a run may need more to finish, or may never finish"
    : ", because code that queries the network may throw there";
};

const adviseOnBound = (searched: Instance<AnySpec>, size: number): string => {
  const names = Object.entries<Schema>(searched.spec.state)
    .filter(([, type]) => hasRoom(type) && type.discipline !== "sent")
    .map(([name]) => name);
  if (names.length === 0) return "";
  const edit = names.every((name) => canLoseAnyMessage(searched, name))
    ? `give ${names.join(" and ")} the options atMost: ${size}, assumeRoom: true`
    : `give the instance the option within: (s) => ${names.map((name) => `s.${name}.size <= ${size}`).join(" && ")}`;
  return `If a check of that many is enough for you, ${edit}. `;
};
