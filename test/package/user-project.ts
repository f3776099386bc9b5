// The files of a user's project, which import only the package's public exports.

/** A lock that one client holds at a time: three states with two clients, and five generated. */
const buildLockSource = (
  guard: string,
) => `import { ids, instance, mapOf, oneOf, record, spec } from "quorate";

export const lock = (constants: { clients: number }) => {
  const Client = ids("client", constants.clients);
  return spec({
    name: "lock",
    state: { client: mapOf(Client, record({ state: oneOf("idle", "holding") })) },
    init: { client: { state: "idle" } },
    actions: {
      acquire: {
        params: { client: Client },
        guard: (s, { client }) => ${guard},
        effect: (s, { client }) => {
          s.client[client].state = "holding";
        },
      },
      release: {
        params: { client: Client },
        guard: (s, { client }) => s.client[client].state === "holding",
        effect: (s, { client }) => {
          s.client[client].state = "idle";
        },
      },
    },
    invariants: { exclusive: (s) => Client.count((client) => s.client[client].state === "holding") <= 1 },
    witnesses: { held: (s) => Client.some((client) => s.client[client].state === "holding") },
  });
};

export const two = instance(lock, { clients: 2 }, { name: "two", expect: { states: 3, generated: 5, depth: 2 } });
`;

const correctGuard = `s.client[client].state === "idle" && Client.every((other) => s.client[other].state === "idle")`;
const faultyGuard = `s.client[client].state === "idle"`;

export const mySpec = buildLockSource(correctGuard);
/** Both clients take the lock. */
export const brokenSpec = buildLockSource(faultyGuard);
/** Assigns a value outside its type, which the published declarations must reject. */
export const misspeltSpec = buildLockSource(correctGuard).replace(
  `state = "holding"`,
  `state = "holdin"`,
);

/** Uses the library from JavaScript. */
export const script = `import { check, instance, oneOf, record, spec } from "quorate";
import * as language from "quorate/language";
import { catalogue } from "quorate/specs";
import { twoPhaseCommit } from "quorate/specs/commit/two-phase-commit";

const light = () =>
  spec({
    name: "light",
    state: { lamp: record({ shows: oneOf("red", "green") }) },
    init: { lamp: { shows: "red" } },
    actions: {
      change: {
        effect: (s) => {
          s.lamp.shows = s.lamp.shows === "red" ? "green" : "red";
        },
      },
    },
    witnesses: { go: (s) => s.lamp.shows === "green" },
  });

const { verdict, states, generated, depth } = await check(instance(light, {}));
const ready = await check(instance(twoPhaseCommit, { resourceManagers: 3 }));
const otherEntries = [typeof language.spec, catalogue.some(({ protocol }) => protocol === "two-phase-commit"), ready.states];
console.log(JSON.stringify({ verdict, states, generated, depth, otherEntries }));
`;

/** A test for runners that have `test` and `expect` as globals. */
export const testFile = `import { check, instance } from "quorate";
import { twoPhaseCommit } from "quorate/specs/commit/two-phase-commit";

test("a check", async () => {
  const { verdict, message } = await check(instance(twoPhaseCommit, { resourceManagers: 2 }));
  expect({ verdict, message }).toEqual({ verdict: "verified" });
}, 60_000);
`;

/** `skipLibCheck` is off, so that the package's own declarations are checked too. */
export const tsconfig = JSON.stringify({
  compilerOptions: {
    strict: true,
    noImplicitReturns: true,
    module: "nodenext",
    target: "es2022",
    noEmit: true,
    types: [],
    skipLibCheck: false,
  },
});
