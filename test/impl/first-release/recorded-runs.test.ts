// The .jsonl files are simulated runs of the first release, with crashes and lost messages. The
// first line is the configuration. Each further line has a node's input or disk, and its effects.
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

const readLines = (file: string): string[] =>
  readFileSync(join(import.meta.dirname, file), "utf8")
    .trimEnd()
    .split("\n");

const store = { core: quorumStore(), wire: storeWire, createConfig: quorumStoreConfig };
// The first release did not wait for locks.
const createConfig: typeof commitConfig = (options) => commitConfig({ ...options, lockedTries: 0 });
const commit = { core: twoPhaseCommit(), wire: commitWire, createConfig };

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
  "%s produces the first release's effects from its recorded inputs and logs",
  (name, { core: typedCore, wire, createConfig }) => {
    const core = typedCore as unknown as Core<Protocol>;
    const [options, ...steps] = readLines(`${name}.jsonl`).map((line) => JSON.parse(line));
    const states = new Map<string, unknown>();
    for (const { node, disk, input, effects } of steps) {
      if (input?.kind === "request") expect(input.command).toSatisfy(wire.isCommand);
      const step = disk
        ? core.boot(createConfig(options), node, disk)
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
