// Checks that a leader which is shut down hands its role over. The spec would let it just stop,
// but the cluster would then have no leader until an election timeout.
import type { Mismatch } from "../../../../specs/language/index.ts";
import { listMismatches } from "../../../kit/conformance/write-queue.mapping.ts";
import { latestConfiguration, listVoters } from "../../../kit/log/configuration.ts";
import { lastIndex } from "../../../kit/log/log.ts";
import type { Protocol } from "../../../kit/protocol.ts";
import type { NodeId } from "../../../runtime/core.ts";
import { isResponding, type RaftState } from "../state.ts";
import type { RaftSchema, RaftStep } from "./raft-view.mapping.ts";

/** Checks the leader's step on Resign, and its successor's step on TimeoutNow. */
export function* compareHandOver(
  { stopping }: Protocol<RaftSchema, RaftState>,
  before: RaftState,
  after: RaftState,
  step: RaftStep,
): Iterable<Mismatch> {
  if (step.action !== "deliver") return;
  const { to: node, message } = step.args;
  if (message.type === "TimeoutNow" && message.term === before.currentTerm) {
    if (before.role !== "leader" && listVoters(latestConfiguration(before.log)).includes(node))
      yield* listMismatches(`server[${node}]`, {
        currentTerm: [after.currentTerm, message.term + 1],
      });
  } else if (message.type === "Resign" && before.role === "leader") {
    if (before.transfer === null) yield* compareSuccessor(node, before, after, step);
    yield* listMismatches(`server[${node}]`, {
      mayStop: [stopping?.isDone(after), after.transfer === null],
    });
  }
}

function* compareSuccessor(
  leader: NodeId,
  { log, peers, gathered }: RaftState,
  { transfer }: RaftState,
  { effects }: RaftStep,
): Iterable<Mismatch> {
  const owner = `server[${leader}].transfer`;
  const candidates = listVoters(latestConfiguration(log)).filter(
    (id) => id !== leader && isResponding(peers[id]),
  );
  if (candidates.length === 0) return;
  if (transfer === null || !candidates.includes(transfer.to))
    return yield {
      field: `${owner}.to`,
      implementation: transfer?.to ?? null,
      spec: candidates.join(" or "),
    };
  const isUpToDate = !gathered?.length && peers[transfer.to].matchIndex === lastIndex(log);
  const isSent = effects.some(
    (effect) =>
      effect.kind === "send" && effect.to === transfer.to && effect.message.type === "TimeoutNow",
  );
  yield* listMismatches(owner, { sendsTimeoutNow: [isSent, isUpToDate] });
}
