import { expect, onTestFinished, test, vi } from "vitest";
import { PeerWatch } from "../../../../impl/runtime/identity/peer-watch.ts";

/** A number stands for a wait of that many beats. */
type Event = "Connected" | "Sign" | "Disconnected" | number;

test.each<[string, boolean, Event[]]>([
  ["saw its peer stop and stay down", true, ["Connected", "Disconnected", 2, "Sign", 2]],
  ["has already reconnected", true, ["Connected", "Disconnected", 1, "Connected"]],
  ["caught up after a pause", true, ["Connected", 4, "Sign", 1, "Sign", "Disconnected"]],
  ["started while its peer was down", false, ["Sign", 1, "Sign", 1, "Connected"]],
  ["lost the connection to silence", false, ["Connected", 6, "Disconnected", "Sign"]],
  ["read old heartbeats after a pause", false, ["Connected", 4, "Sign", "Disconnected"]],
  ["was cut off for a while", false, ["Connected", "Disconnected", 3, "Sign", 2, "Sign"]],
  ["is still cut off", false, ["Connected", "Disconnected", 3]],
])("a node that %s is a witness: %s", (_, isWitness, events) => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const watch = new PeerWatch(1_000);
  for (const event of events)
    if (typeof event === "number") nowMs += 1_000 * event;
    else watch[`note${event}`]();
  expect(watch.isWitness).toBe(isWitness);
});
