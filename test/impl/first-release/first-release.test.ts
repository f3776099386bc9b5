// The files beside this one were written by the first release: simulated runs with crashes and
// lost messages. A run is its configuration, and then a line for each step of a node: what it was given, and what it did.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { commitConfig } from "../../../impl/commit/two-phase-commit/config.ts";
import * as commitWire from "../../../impl/commit/two-phase-commit/schema.ts";
import { quorumStore } from "../../../impl/legacy/quorum-store/quorum-store.ts";
import { twoPhaseCommit } from "../../../impl/legacy/two-phase-commit/two-phase-commit.ts";
import { quorumStoreConfig } from "../../../impl/replication/quorum-store/config.ts";
import * as storeWire from "../../../impl/replication/quorum-store/validation.ts";
import type { Core, Effect, Protocol } from "../../../impl/runtime/core.ts";

const linesOf = (file: string): string[] =>
  readFileSync(join(import.meta.dirname, file), "utf8")
    .trimEnd()
    .split("\n");

const store = { core: quorumStore(), wire: storeWire, configured: quorumStoreConfig };
// The first release did not wait for locks.
const configured: typeof commitConfig = (options) => commitConfig({ ...options, lockedTries: 0 });
const commit = { core: twoPhaseCommit(), wire: commitWire, configured };

/** Prepare has gained the transfer's id. The first release ignores fields that it does not know. */
const withoutId = (effect: Effect<Protocol>) =>
  effect.kind === "send" && effect.message.type === "Prepare"
    ? { ...effect, message: { ...effect.message, id: undefined } }
    : effect;

test.each([
  ["quorum-store", store],
  ["two-phase-commit-abort", commit],
  ["two-phase-commit-commit", commit],
])(
  "%s: nodes say, write and answer the same, also from its disks",
  (name, { core: own, wire, configured }) => {
    const core = own as unknown as Core<Protocol>;
    const [options, ...steps] = linesOf(`${name}.jsonl`).map((line) => JSON.parse(line));
    const states = new Map<string, unknown>();
    for (const { node, disk, input, effects } of steps) {
      if (input?.kind === "request") expect(input.command).toSatisfy(wire.isCommand);
      const step = disk
        ? core.boot(configured(options), node, disk)
        : core.step(states.get(node), input);
      states.set(node, step.state);
      expect(step.effects.map(withoutId)).toEqual(effects);
      for (const effect of effects as Effect<Protocol>[]) {
        if (effect.kind === "send") expect(effect.message).toSatisfy(wire.isMessage);
        if (effect.kind === "reply") expect(effect.result).toSatisfy(wire.isResult);
      }
    }
  },
);
