import { instance as graphviz } from "@viz-js/viz";
import { beforeAll, expect, test } from "vitest";
import { check } from "../../../checker/check/check.ts";
import { buildModel } from "../../../checker/model/definition/build-model.ts";
import { exportTrace } from "../../../checker/report/formats/export-trace.ts";
import { resultText } from "../../../checker/report/result-text.ts";
import type { Trace } from "../../../checker/result.ts";
import { importItfRun } from "../../../checker/trace/itf-import.ts";
import { commitsEarly, two } from "../../../specs/commit/two-phase-commit.instances.ts";
import { instance } from "../../../specs/language/index.ts";
import { sending } from "./sending.ts";

/** What somebody may call his nodes. */
const ODD = 'é"</script>\\n\u0007&amp;<b> ';
const odd = instance(sending, { node: ODD, messages: 3 });
let run: Trace;
let oddRun: Trace;
beforeAll(async () => {
  run = (await check(commitsEarly, { properties: ["consistent"] })).violations[0];
  oddRun = (await check(odd, { properties: ["allArrive"] })).violations[0];
});

test("json says who acted, and what became of each message", () => {
  const { steps, messages, property } = JSON.parse(exportTrace("json", run, commitsEarly));
  expect(property).toBe("consistent");
  expect(steps[4]).toMatchObject({ action: "tmCommit", by: "tm", state: expect.any(Object) });
  expect(messages).toContainEqual(
    expect.objectContaining({ value: { type: "Commit" }, from: "tm", sent: 4 }),
  );
});

test("Graphviz draws the run, and names stay text", async () => {
  const viz = await graphviz();
  const drawn = viz.renderJSON(exportTrace("dot", run, commitsEarly)) as {
    objects: object[];
    edges: object[];
  };
  expect([drawn.objects.length, drawn.edges.length]).toEqual([6, 5]);
  const svg = viz.renderString(exportTrace("dot", oddRun, odd), { format: "svg" });
  // Twice: the node's own sign is an entity in SVG, too.
  expect(svg).toContain("&lt;/script&gt;\\n\\u0007&amp;amp;&lt;b&gt;");
});

test("ShiViz finds an event with a clock in each pair of lines, and each clock follows from those before", () => {
  for (const text of [
    exportTrace("shiviz", run, commitsEarly),
    exportTrace("shiviz", oddRun, odd),
  ]) {
    // The expression that its page offers at first.
    const events = [...text.matchAll(/(?<event>.*)\n(?<host>\S*) (?<clock>{.*})/g)].map(
      ({ groups }) => groups!,
    );
    expect(events.map(({ event, host, clock }) => `${event}\n${host} ${clock}\n`).join("")).toBe(
      text,
    );
    const now = new Map<string, number>();
    for (const { host, clock } of events) {
      const { [host]: own, ...others } = JSON.parse(clock) as Record<string, number>;
      expect(own).toBe((now.get(host) ?? 0) + 1);
      for (const [other, time] of Object.entries(others))
        expect(time).toBeLessThanOrEqual(now.get(other) ?? 0);
      now.set(host, own);
    }
  }
  expect(exportTrace("shiviz", run, commitsEarly)).toContain(
    '5 rmReceiveCommit(rm1)\nrm1 {"rm1":2,"tm":2}\n',
  );
});

test("a run in the Informal Trace Format can be read again, whatever its names", () => {
  for (const [trace, of] of [
    [run, commitsEarly],
    [oddRun, odd],
  ] as const) {
    const { steps } = importItfRun(
      JSON.parse(exportTrace("itf", trace, of)),
      buildModel(of, undefined, false),
    );
    expect(steps).toEqual(trace.steps);
  }
});

const working = {
  "#map": [
    ["rm1_OF_RM", { state: "working" }],
    ["rm2_OF_RM", { state: "working" }],
  ],
};
const prepared = {
  "#map": [
    ["rm1_OF_RM", { state: "working" }],
    ["rm2_OF_RM", { state: "prepared" }],
  ],
};
const tm = { state: "init", prepared: { "#set": [] } };
const states = [
  { rm: working, tm, messages: { "#set": [] } },
  { rm: prepared, tm, messages: { "#set": [{ tag: "Prepared", value: { rm: "rm2_OF_RM" } }] } },
  { rm: prepared, tm, messages: { "#set": [{ tag: "Prepared", value: { rm: "rm2_OF_RM" } }] } },
  {
    rm: prepared,
    tm: { ...tm, prepared: { "#set": ["rm2_OF_RM"] } },
    messages: { "#set": [{ type: "Prepared", rm: "rm2" }] },
  },
];

test("a run that Apalache wrote is read: types in names, variants, and steps that change nothing", () => {
  const { steps } = importItfRun({ states }, buildModel(two, undefined, false));
  expect(steps.map(({ action, args }) => [action, args])).toEqual([
    ["init", {}],
    ["rmPrepare", { rm: "rm2" }],
    ["tmReceivePrepared", { rm: "rm2" }],
  ]);
});

test("a run that the spec does not take is refused at its state", () => {
  const read = (given: readonly object[]) => () =>
    importItfRun({ states: given as never }, buildModel(two, undefined, false));
  expect(read([states[1]])).toThrow("state 0 is not an initial state of two-phase-commit/2.");
  expect(read([states[0], states[3]])).toThrow(
    "no step of two-phase-commit/2 leads from state 0 to state 1.",
  );
  expect(read([{ rm: working }])).toThrow(
    "state 0 has no tm, which is a variable of two-phase-commit/2.",
  );
  expect(read([{ ...states[0], tm: { state: "gone", prepared: [] } }])).toThrow(
    /^tm\.state.* "gone"/,
  );
});

test("a TLA+ module holds the run as a behaviour", () => {
  expect(exportTrace("tla", run, commitsEarly)).toMatch(
    /^.*\n---- MODULE two_phase_commit_2 ----\n[\s\S]*\n====\n$/,
  );
  const text = exportTrace("tla", oddRun, odd);
  // Strings are ASCII, in which only quotes and backslashes are escaped.
  expect(text).toMatch(/^[\n -~]*$/);
  expect(text).toContain(
    '("\\\\u00e9\\"</script>\\\\n\\\\u0007&amp;<b> 1" :> [sent |-> 0, got |-> 0] @@ ',
  );
});

test("a printed run moves no cursor and colours nothing, whatever the names", async () => {
  const of = instance(
    sending,
    { node: "\u001b[31mred\r\n\u202eodd", messages: 2 },
    { name: "\u001b[2Jname" },
  );
  const text = resultText(await check(of, { properties: ["allArrive"] }));
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what must not be there.
  expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u202e]/);
  expect(text).toContain("\\u001b[31mred\\r\\n\\u202eodd1");
});
