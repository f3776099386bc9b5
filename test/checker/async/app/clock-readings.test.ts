// Which readings of a clock can matter, and which ties between them a verdict prints.
import { expect, test } from "vitest";
import { LoggedReadings } from "../../../../checker/async/app/logged-readings.ts";
import { explore } from "../../../../checker/async/index.ts";
import { CLOCK_TIES, PACKAGE_CLOCK_TIES } from "../../../../checker/async/run/clock-ties.ts";
import { writeApp } from "./write-app.ts";

const isOnlyLogged = (body: string) => {
  const code = `function handle() { ${body} }`;
  return new LoggedReadings(code).has(code.indexOf("now"));
};

test.each([
  "const t = isOn && Date.now(); if (t) console.log(end - t)",
  "const t = performance.now(); on(() => { const ms = end - t; console.info({ ms }, ms.toFixed(1)) })",
  "const t = Date.now(); console.log(Math.round(t / 1000), other.t)",
])("the reading in {%s} is only logged", (body) => {
  expect(isOnlyLogged(body)).toBe(true);
});

test.each([
  "return Date.now()",
  "const t = Date.now(); console.log(t); save({ t })",
  "const t = Date.now(); if (end - t) retry()",
  "const t = Date.now(); console.log(end - t && retry())",
  "const t = Date.now(); console.log(cache[t])",
  "const t = Date.now(); const f = (at = t) => save(at)",
  "const t = Date.now(); eval('save(t)')",
  "let t = Date.now(); save(t += 1)",
  "let t = Date.now(); save(t++)",
  "{ var t = Date.now() } save(t)",
  "console.log(last = Date.now())",
  "const console = audit; console.log(Date.now())",
  "console.log = save; console.log(Date.now())",
])("the reading in {%s} may matter", (body) => {
  expect(isOnlyLogged(body)).toBe(false);
});

const STAMP = "last = Date.now()";

test.each([
  [STAMP, "aa", true],
  ["last = performance.now()", "aa", true],
  ["await store.save(Date.now())", "ab", true],
  ["last = require('dayjs')()", "aa", true],
  ["last = require('winston')()", "aa", false],
  ["last = require('tokens')()", "aa", true],
  ["last = require('tokens')()", "a", false],
  ["last = require('tokens')() === require('tokens')()", "a", true],
  ["last = require('tokens')() + Date.now()", "a", false],
  ["last = Date.now() === Date.now()", "a", true],
  [STAMP, "ab", false],
  [`${STAMP}; await store.save(); ${STAMP}`, "a", true],
  ["console.log(Date.now())", "aa", false],
])(
  "a tie of the clock in {%s} with requests to %s is printed: %s",
  async (body, targets, isPrinted) => {
    const entry = writeApp({
      "main.cjs": `const store = require("store"); let last;
      const answer = async () => { ${body} }`,
      "node_modules/dayjs/index.js": "module.exports = () => new Date()",
      "node_modules/tokens/index.js": "module.exports = () => Date.now() + Date.now()",
      "node_modules/winston/index.js": "module.exports = () => require('dayjs')()",
    });
    const { verdict, touchedAssumptions } = await explore(
      async (world) => {
        const replace = { store: world.remote("store", { save() {} }) };
        const apps = new Map(
          [...new Set(targets)].map((name) => [name, world.app(name, entry, { replace })]),
        );
        await world.together([...targets].map((name) => apps.get(name)!.request("POST /")));
      },
      { randomSchedules: 0, seconds: 600 },
    );
    const expected = body.includes("tokens") ? PACKAGE_CLOCK_TIES : CLOCK_TIES;
    const tie = touchedAssumptions?.find(({ text }) => text.includes("same time"));
    expect(tie?.text).toBe(isPrinted ? expected : undefined);
    expect([verdict, tie?.at?.line]).toEqual(["verified", isPrinted ? 2 : undefined]);
  },
);
