import type { AnySpec, Instance } from "../../../specs/language/index.ts";
import { applyRoomAndLimits } from "../loader/limits/lower-limits.ts";
import { AMPLE_ROOM, applyRoom, listNetworksWithRoom } from "../model/definition/network-room.ts";
import type { NetworkRoom, Trace } from "../result.ts";
import { findFormatError } from "./validate-trace.ts";

/** Gives the networks the size with which a trace was found. A malformed trace is reported elsewhere. */
export const restoreRoom = (instance: Instance<AnySpec>, trace: Trace): Instance<AnySpec> =>
  trace?.room === undefined || findFormatError(trace)
    ? instance
    : applyRoomAndLimits(instance, trace.room);

/**
 * Like `restoreRoom`, for a run that may go on or be edited. The networks keep their size only if the
 * run may rely on it to lose a message.
 */
export const giveRoomForSteps = (
  instance: Instance<AnySpec>,
  room: NetworkRoom | undefined,
): Instance<AnySpec> => {
  if (room?.isWide) return applyRoomAndLimits(instance, room);
  const mayLose = room
    ? room.whenFull === "lose"
    : listNetworksWithRoom(instance).some(({ assumeRoom }) => assumeRoom);
  return applyRoom(instance, mayLose ? room : AMPLE_ROOM);
};
