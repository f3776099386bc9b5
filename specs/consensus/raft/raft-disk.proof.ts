/**
 * Why raft-disk.ts keeps its five invariants, for any number of servers, terms, entries, commands, pending writes and reads.
 * Leaders may add and remove voters, and all `freedoms` are on. Run it with `quorate prove raft-disk`. There are two theorems,
 * for changes that take effect when they are appended, and when they are applied. Their lemmas differ only in part 3.
 * Two short theorems add clients, and prove validity.
 *
 * The argument has five parts, each with a file of its name in proof/. They are one induction (proof/induction.ts), since who
 * votes depends on what is committed.
 *
 * 1. Votes. A vote is sent only when it is on disk, and a disk's term never falls. So a server votes once in a term, even
 *    across crashes, until that term has a leader.
 * 2. Logs. A term's one leader only appends, so each term has one log, which only grows. Every log in memory or on disk is a
 *    prefix of the log of its last entry's term. Two logs that share an entry therefore share all entries before it.
 * 3. Voters. A leader commits an entry of its own before it changes the voters. Call that entry the *anchor* of the logs whose
 *    last change this is. If two logs have each other's anchors, their voters are *near*: they differ in at most one server.
 *    Their majorities then overlap. With `changesOnApply`, the anchor is the last applied change, and the same holds because
 *    the log of a candidate or leader has at most one more.
 * 4. Commits. A server keeps what it has acknowledged, and votes only for logs that have it, until some later leader lacks it.
 *    The first such leader has all earlier commits, so its voters are near, and the entry cannot be committed. Likewise, there
 *    is no first committed entry that a winning candidate lacks. So two winners of one term have near voters, and are the same.
 *    That first leader's voters are also near to those before the entry, so a sole voter may commit the addition of a second.
 * 5. Reads. If a majority confirms a leader after a read began, no later term had a leader when it began: the first would have
 *    had near voters. A leader that has committed an entry of its own has also committed all that earlier terms did.
 *
 * The guards test a server's memory, but its disk sends the messages, any number of writes later. To connect the two, a ghost
 * queue records a summary of the memory before and after each pending write. The disk passes through the same summaries.
 *
 * In the lemmas, `t` and `u` are terms, `c` is a candidate, and the positions `k`, `p` and `q` count from 0. -1 means none.
 */
import { type AnySpec, type Instance, instancesOf } from "../../language/index.ts";
import { createValidityProof } from "../log-validity.ts";
import { raftDiskWithSummaries, type Spec } from "./proof/ghosts.ts";
import { lemmas, premises, premisesOnApply } from "./proof/induction.ts";
import { createLogLemmas } from "./proof/logs.ts";
import { raftDiskWithValidity } from "./proof/validity.ts";
import type { Constants } from "./raft-disk.ts";

const proveValidity = (properties: readonly string[]) =>
  createValidityProof({
    properties,
    lemmas: (model, constants) => ({ nextEntry: createLogLemmas(model as Spec, constants as Constants).nextEntry }),
    premises: {
      nextEntry: { followsFrom: [] },
      validity: { uses: [], actions: { acceptEntries: ["nextEntry"], sync: ["nextEntry"] } },
    },
    notes: ["It also shows that no write leaves a gap in a log, which is assumed here.", ...notes],
  });

const instance = instancesOf(import.meta.url);
const smallest = {
  servers: 2,
  voters: 1,
  terms: 1,
  entries: 1,
  values: 1,
  lag: 1,
  reads: 1,
  freedoms: true,
  earlyCommits: true,
  soleVoterCommits: true,
};

const notes = [
  "Six conditions of guards are restated for the solver. That they allow all of the spec's steps is tested, not proved.",
  "With fixed members, or without the freedoms, the spec has only some of these runs. That is tested too.",
  "A step with lag=0 is one of these steps, followed by its syncs. That is argued only on paper.",
  "Runs start with empty logs, and no disk is lost.",
];

export const proofs: readonly Instance<AnySpec>[] = [
  instance(
    raftDiskWithSummaries,
    { ...smallest, changesOnApply: true },
    { name: "proof-on-apply", proof: { lemmas, premises: premisesOnApply, notes } },
  ),
  instance(raftDiskWithSummaries, smallest, { name: "proof", proof: { lemmas, premises, notes } }),
  instance(
    raftDiskWithValidity,
    { ...smallest, requests: true, changesOnApply: true },
    { name: "proof-validity-on-apply", proof: proveValidity(["changesApplyInOrder"]) },
  ),
  instance(raftDiskWithValidity, { ...smallest, requests: true }, { name: "proof-validity", proof: proveValidity([]) }),
];
