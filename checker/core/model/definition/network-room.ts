// A network *has room* for every message, unless its author has limited it with `whenFull`. But a packed
// state has a fixed width, so a search works on a copy of the instance whose networks have some size.
// This file makes those copies, and designs/check/room.ts chooses the sizes. The `atMost` of a network
// that has room is only the least size of its copies. One with the option `assumeRoom` has room too.
//
// Suppose that a network has the size 4, holds four messages, and a step sends a fifth. The `whenFull`
// of the `NetworkRoom`, which is not the author's option of that name, says what happens:
//
//     "overflow"   The step throws a `NetworkOverflow`. A search that meets none has missed no run.
//     "cut"        A bound, `network.atMost`, cuts the step off.
//     "lose"       The message is lost, if the spec can lose any message anyway. Otherwise as "cut".
//
// Losing is better than cutting where it is possible, because retries then close a loop, which a
// violation of liveness needs.
import type { AnySpec, Instance } from "../../../../specs/language/index.ts";
import { listMessageTypes } from "../../../../specs/language/types/network.ts";
import type { NetworkRoom } from "../../result.ts";
import {
  hasRoom,
  type NetworkSchema,
  type Schema,
  type Untyped,
} from "../../runner/schema/schema.ts";
import { MAX_CAPACITY, needsCapacity } from "../../runner/schema/validate-schema.ts";
import { buildVariables, findVariable } from "../../runner/schema/variables.ts";
import { compareQueues } from "../../runner/state/networks.ts";
import { listLeaves } from "../state/leaves.ts";
import type { WithinBound } from "./model.ts";
import { widenInstance } from "./wide-system.ts";

type AnyInstance = Instance<AnySpec>;

interface SizedInstance extends AnyInstance {
  readonly declared: AnyInstance;
  readonly room: NetworkRoom;
  readonly roomBounds: readonly WithinBound[];
}

/** For code that only uses plain states, in which unused room costs nothing. */
export const AMPLE_ROOM: NetworkRoom = { size: MAX_CAPACITY, whenFull: "overflow" };

/** For the random runs that end the check of a system. *Wide* also enlarges its other types (wide-system.ts). */
export const WIDE_ROOM: NetworkRoom = { size: 32, whenFull: "cut", isWide: true };

/** For the runs that fill a system's tables. One step may send each row to several nodes. */
export const getRoomForKeys = (keys: number): NetworkRoom => ({
  ...WIDE_ROOM,
  size: 8 * keys,
  keys,
});

/** Returns the declared instance of a copy that `applyRoom` has made, and any other instance as it is. */
export const removeRoom = (instance: AnyInstance): AnyInstance =>
  (instance as Partial<SizedInstance>).declared ?? instance;

/** Returns the room of a copy that `applyRoom` has made, and undefined for any other instance. */
export const getRoom = (instance: AnyInstance): NetworkRoom | undefined =>
  (instance as Partial<SizedInstance>).room;

/** Lists the bounds that cut off the steps which do not fit. They come after the instance's own `within`. */
export const listRoomBounds = (instance: AnyInstance): readonly WithinBound[] =>
  (instance as Partial<SizedInstance>).roomBounds ?? [];

/** Lists the networks that have room, including those inside records and maps. */
export const listNetworksWithRoom = ({ spec }: AnyInstance): NetworkSchema[] =>
  listLeaves(buildVariables(spec))
    .map(({ schema }) => schema)
    .filter(hasRoom);

/**
 * Returns a copy of the instance in which each network that has room holds at least `room.size`
 * messages. Returns the instance itself if there is nothing to change, or if it is such a copy already.
 */
export const applyRoom = (declared: AnyInstance, room: NetworkRoom | undefined): AnyInstance => {
  if (room === undefined || declared?.kind !== "instance" || getRoom(declared)) return declared;
  const instance = room.isWide ? widenInstance(declared, room) : declared;
  const roomBounds: WithinBound[] = [];
  const resizeVariable = (type: Schema, name: string): Schema => {
    // A "sent" network keeps every message that was ever sent, so it is only ever enlarged.
    if (room.whenFull === "overflow" || !hasRoom(type) || type.discipline === "sent")
      return enlarge(type, room.size);
    const atMost = Math.max(type.atMost!, room.size);
    if (room.whenFull === "lose" && canLoseAnyMessage(instance, name))
      // With `assumeRoom`, the copy still counts as a network that has room.
      return update(type, { atMost, whenFull: "loseNewest", assumeRoom: true });
    roomBounds.push({ name: `${name}.atMost`, holds: (state) => fits(type, state[name], atMost) });
    // The type gets twice the size of the bound, which is much faster to evaluate on a state that fits.
    return enlarge(type, 2 * atMost);
  };
  const resizeRefinement = (refinement: Untyped): unknown => {
    if (!refinement || refinement.when === false) return refinement;
    const size = room.whenFull === "overflow" ? room.size : 2 * room.size;
    const of = applyRoom(refinement.of, { size, whenFull: "overflow" });
    return of === refinement.of
      ? refinement
      : Object.assign((state: unknown) => refinement(state), refinement, { of });
  };
  const { state, refines } = instance.spec;
  const spec = update(instance.spec, {
    state: updateEach(state, resizeVariable),
    refines: refines && updateEach(refines, resizeRefinement),
  });
  if (spec === declared.spec) return declared;
  return { ...instance, spec, declared, room, roomBounds } as SizedInstance;
};

/** Gives each network with room in this type at least `size` slots. A further message overflows it. */
const enlarge = (type: Schema, size: number): Schema => {
  if (hasRoom(type)) {
    if (type.atMost === undefined && !needsCapacity(type)) return type;
    const atMost = Math.max(type.atMost ?? 1, size);
    return update(type, { atMost, whenFull: undefined, assumeRoom: undefined });
  }
  if (type?.kind === "map") return update(type, { values: enlarge(type.values, size) });
  if (type?.kind !== "record" && type?.kind !== "ghost") return type;
  return update(type, { fields: updateEach(type.fields, (field) => enlarge(field, size)) });
};

/** In an `ordered` network the size holds for each queue. Its messages are sorted by their queues. */
const fits = (type: NetworkSchema, network: Untyped, size: number): boolean => {
  if (network.size <= size) return true;
  if (type.discipline === "unordered") return false;
  const messages = [...network];
  return messages.slice(size).every((one, i) => compareQueues(type, messages[i], one) !== 0);
};

/**
 * Whether a dropped message stands for a run of the spec. It does not if the author has narrowed the
 * `loses` action, or if `allow` may forbid it. And a refinement would see the step without its message.
 */
export const canLoseAnyMessage = ({ spec, options }: AnyInstance, network: string): boolean => {
  if (options.allow !== undefined || Object.keys(spec.refines ?? {}).length > 0) return false;
  const variables = buildVariables(spec);
  return Object.values<Untyped>(spec.actions).some(
    (action) =>
      action?.fault === "loses" &&
      action.when !== false &&
      action.guard === undefined &&
      // The message is any that is in flight ("drawn" from the network), of any type.
      action.params?.message?.kind === "drawn" &&
      listMessageTypes(action.params.message) === undefined &&
      findVariable(variables, action.upon)?.name === network,
  );
};

/**
 * Returns a changed copy, or the original if nothing changes. Faults refer to variables by their types,
 * so a copy says which object it stands for.
 */
const update = <T extends object>(original: T, changes: object): T =>
  Object.entries(changes).every(([key, value]) => Reflect.get(original, key) === value)
    ? original
    : Object.defineProperty({ ...original, ...changes }, "standsFor", { value: original });

const updateEach = <T extends object>(
  original: T,
  change: (member: Untyped, name: string) => unknown,
): T =>
  update(
    original,
    Object.fromEntries(Object.entries(original).map(([name, one]) => [name, change(one, name)])),
  );
