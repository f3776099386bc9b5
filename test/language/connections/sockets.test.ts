// Compares `breaks` on random runs with a plain model that has an object for each socket, where the
// spec has only a few flags.
import { expect, test } from "vitest";
import { listSeeds } from "../../large.ts";
import { seededRandom } from "../../support/seeded-random.ts";
import { chat, walkThrough } from "./chat.ts";

interface Socket {
  client: "connecting" | "open" | "closed";
  server: "unaware" | "open" | "closed";
  isBroken: boolean;
  up: string[];
  down: string[];
}

const dial = (): Socket => ({
  client: "connecting",
  server: "unaware",
  isBroken: false,
  up: [],
  down: [],
});

/** Returns the enabled steps. The client's socket is the last one. */
const listSteps = (sockets: Socket[]): Record<string, () => void> => {
  const own = sockets[sockets.length - 1];
  const accepted = sockets.findLast(({ server }) => server !== "unaware");
  const unclosed = sockets.filter(({ server }) => server === "open");
  const replaced = unclosed.find((socket) => socket !== accepted);
  const redial = () => {
    Object.assign(own, { client: "closed", isBroken: true, down: [] });
    sockets.push(dial());
  };
  const closeAtServer = (socket: Socket) =>
    Object.assign(socket, { server: "closed", isBroken: true, up: [] });
  const sendDown = (n: string) => accepted?.isBroken === false && accepted.down.push(n);
  const [up, down] = [accepted?.up ?? [], own.down];
  const steps: [string, unknown, () => unknown][] = [
    ["socket", !own.isBroken, () => (own.isBroken = true)],
    [
      "accept",
      own.server === "unaware" && !own.isBroken && unclosed.length < 2,
      () => (own.server = "open"),
    ],
    ["open", own.client === "connecting" && own.server !== "unaware", () => (own.client = "open")],
    ["clientClose", own.isBroken, redial],
    ["serverClose replaced=true", replaced, () => closeAtServer(replaced!)],
    [
      "serverClose replaced=false",
      accepted?.server === "open" && accepted.isBroken,
      () => closeAtServer(accepted!),
    ],
    ["up n=1", up.length < 2, () => own.client === "open" && !own.isBroken && own.up.push("1")],
    ["down n=2", down.length < 2, () => sendDown("2")],
    ["echo", up.length > 0 && down.length < 2, () => sendDown(up.shift()!)],
    ["read", down.length > 0 && own.client === "open", () => down.shift()],
    ["clientRestarts", true, redial],
    ["serverRestarts", true, () => unclosed.map(closeAtServer)],
  ];
  return Object.fromEntries(
    steps.map(([name, isEnabled, take]) => [name, isEnabled ? take : undefined]),
  ) as never;
};

test.for(listSeeds(4))(
  "a random run has the steps and messages of plain sockets (seed %i)",
  (seed) => {
    const random = seededRandom(seed);
    const sockets = [dial()];
    const design = walkThrough(chat(), []);
    for (let i = 0; i < 120; i++) {
      const steps = listSteps(sockets);
      const enabled = Object.keys(steps).filter((name) => steps[name] !== undefined);
      expect(Object.keys(steps).filter(design.allows)).toEqual(enabled);
      // Restarts are always enabled, and would leave few connections open for long.
      const choices = enabled.filter((name) => !name.endsWith("Restarts") || random(4) === 0);
      const name = choices[random(choices.length)];
      steps[name]();
      const up = sockets.findLast(({ server }) => server !== "unaware")?.up ?? [];
      const { down } = sockets[sockets.length - 1];
      const inFlight = [...down.map((n) => `Down${n}`), ...up.map((n) => `Up${n}`)];
      expect(design.take(name)).toEqual(inFlight.sort());
    }
  },
);
