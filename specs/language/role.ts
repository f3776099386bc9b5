// Roles say what an action is, so that `assumeProgress` can derive what liveness may assume about it.

/**
 * The kind of an action that is not one of the protocol's own steps. `assumeProgress` assumes of each:
 * - `"fault"`: it happens any number of times, and then stops.
 * - `"timeout"`: it gives up a wait. It fires where the design waits, and eventually stops firing too soon. A sleep, a
 *   backoff or a periodic job takes no role.
 * - `"request"`: nothing. It may come forever, or never again.
 * - `"recovery"`: the environment eventually does it, as when an outage ends.
 */
export type ActionRole = "fault" | "timeout" | "request" | "recovery";

export const ACTION_ROLES: readonly ActionRole[] = ["fault", "timeout", "request", "recovery"];

/** Returns the declared role of an action, or the one that it has as a built-in fault or a clock. */
export const getActionRole = (action: { readonly role?: ActionRole; readonly clock?: boolean }): ActionRole | undefined => {
  if (action.role !== undefined) return action.role;
  if ("fault" in action) return "fault";
  return action.clock === true ? "timeout" : undefined;
};

/** Whether a design must work even if an action with this role never happens. */
export const mayNeverHappen = (role: ActionRole | undefined): boolean => role === "fault" || role === "request";
