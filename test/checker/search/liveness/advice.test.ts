import { expect, test } from "vitest";
import { check } from "../../../../checker/check/check.ts";
import { resultText } from "../../../../checker/report/result-text.ts";
import { boolean, eventually, instance, spec } from "../../../../specs/language/index.ts";

/** A server that may die before it answers, and a client that may die before it cares. */
const server = () =>
  spec({
    name: "server",
    state: { isUp: boolean, isAnswered: boolean, isWaiting: boolean },
    init: { isUp: true, isAnswered: false, isWaiting: true },
    actions: {
      answer: {
        guard: (s) => s.isUp && !s.isAnswered,
        effect: (s) => {
          s.isAnswered = true;
        },
      },
      serverDies: {
        environment: true,
        guard: (s) => s.isUp,
        effect: (s) => {
          s.isUp = false;
        },
      },
      clientDies: {
        environment: true,
        guard: (s) => s.isWaiting,
        effect: (s) => {
          s.isWaiting = false;
        },
      },
    },
    terminal: () => true,
    fairness: { answer: "weak" },
    liveness: { answered: eventually((s) => s.isAnswered || !s.isWaiting) },
  });

test("no run is ruled out by a fault that must happen", async () => {
  const result = await check(instance(server, {}));
  expect(result.violations[0].why).toEqual({ because: [], sufficient: [] });
  expect(resultText(result)).toContain(
    "no fairness assumption on the protocol's actions would rule out the trace",
  );
});
