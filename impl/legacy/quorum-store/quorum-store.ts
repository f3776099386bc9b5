// The store as a core of the runtime, with a flat state.
import { coreMetadata } from "../../kit/create-core.ts";
import type { QuorumStore } from "../../replication/quorum-store/protocol.ts";
import { type QuorumRules, quorumRules } from "../../replication/quorum-store/rules.ts";
import { store } from "../../replication/quorum-store/store.ts";
import type { Core } from "../../runtime/core.ts";
import { bootState } from "./boot.ts";
import { Turn } from "./turn.ts";

/** The protocol; with other rules, another protocol, which is wrong. */
export const quorumStore = (rules: QuorumRules = quorumRules): Core<QuorumStore> =>
  coreWith(rules, false);

/** The same, but it edits its state in place. */
export const liveQuorumStore = (): Core<QuorumStore> => coreWith(quorumRules, true);

const coreWith = (rules: QuorumRules, isInPlace: boolean): Core<QuorumStore> => ({
  ...(coreMetadata(store) as Pick<Core<QuorumStore>, "name" | "version">),
  standing: store.standing!,
  boot: (config, self, disk) => {
    const turn = new Turn(bootState(rules, config, self, disk), rules, true);
    turn.start(disk.records);
    return turn.step();
  },
  step: (state, input) => {
    const turn = new Turn(state, rules, isInPlace);
    turn.take(input);
    return turn.step();
  },
});
