// The quorum store as a runtime core with a flat state, as earlier releases exported it.
import { coreMetadata } from "../../kit/create-core.ts";
import type { QuorumStore } from "../../replication/quorum-store/protocol.ts";
import { type QuorumRules, quorumRules } from "../../replication/quorum-store/rules.ts";
import { store } from "../../replication/quorum-store/store.ts";
import type { Core } from "../../runtime/core.ts";
import { bootState } from "./boot.ts";
import { Turn } from "./turn.ts";

/** Creates the core. Tests pass other `rules` to seed bugs. */
export const quorumStore = (rules: QuorumRules = quorumRules): Core<QuorumStore> =>
  coreWith(rules, false);

/** Like `quorumStore`, but the core modifies its state in place. */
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
