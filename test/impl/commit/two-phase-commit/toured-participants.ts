// How the stores look that are led along the steps of the spec.
import type { CommitSpec } from "../../../../impl/commit/two-phase-commit/abstraction.mapping.ts";
import {
  type ParticipantId,
  participantEntry,
  type SpecNames,
  viewLog,
} from "../../../../impl/commit/two-phase-commit/abstraction.mapping.ts";
import type { View } from "../../../../specs/language/index.ts";
import type { LedSites } from "./led-sites.ts";

type Participants = View<CommitSpec["state"]>["participant"];

/** Each has done what it has written, be it on disk or not. Where nobody takes over the spec knows of no fence. */
export const participantsOf = (
  names: SpecNames,
  led: LedSites,
  areTransferred: boolean,
): Participants =>
  ((p: ParticipantId) => {
    const node = names.node(p);
    const log = viewLog(names, led.cluster, node);
    const words = (all: typeof log.stable) =>
      all.filter((word) => word === "prepared" || word === "commit" || word === "abort");
    const state = led.hosts[node].up
      ? (participantEntry(names, led.cluster, node)?.state ?? "working")
      : "down";
    return {
      state,
      ...(areTransferred ? { fenced: false } : {}),
      stable: words(log.stable),
      buffer: words(log.buffer),
    };
  }) as unknown as Participants;
