// The network of a system, and what can go wrong in it.
import { mapValues } from "../../generated.ts";
import { duplicates, loses } from "../../processes/fault.ts";
import { ordered, unordered } from "../../types/network.ts";
import type { MessageType, Named, SystemDefinition, Untyped } from "../definition.ts";
import { findTimedCapacity } from "./clock.ts";
import type { ModelTypes } from "./model-types.ts";

/** The size with which a search starts. A pass covers any number of messages, and takes a larger size where it must. */
const MAX_IN_FLIGHT = 8;

export const getMessageFields = ({ from, to, fields }: MessageType, types: ModelTypes): Named => ({
  from: types.getIdType(from),
  to: types.getIdType(to),
  ...types.translateAll(fields),
});

export const buildNetwork = (system: SystemDefinition, types: ModelTypes): Untyped =>
  (system.faults.reorder ? unordered : ordered)({
    messages: mapValues(system.messages, (message) => getMessageFields(message, types)),
    atMost: findTimedCapacity(system) ?? MAX_IN_FLIGHT,
    assumeRoom: system.faults.lose,
  });

/** A guard that counts the copies would limit a merged proof to `atMost` messages. */
export const buildNetworkFaults = ({ faults }: SystemDefinition, network: Untyped): Named => {
  const { guard: _, ...unlimited } = duplicates(network, { copies: 2 });
  return {
    ...(faults.lose && { lose: loses(network) }),
    ...(faults.duplicate && { duplicate: unlimited }),
  };
};
