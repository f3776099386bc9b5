// The table of an operator's ordinary slips, by service.
//
// Each cell starts a cluster, writes to it, makes the slip, and then undoes it (run.ts). The slip
// must be harmless, or be refused or alarmed with its cause, and the undo must bring back every
// earlier write. deployments.ts has the correct uses that resemble slips, which must pass quietly.
// hosts.ts explains the letters, and services/cluster/slips.ci.test.ts runs both lists.
import { copySlips } from "./copies.ts";
import { folderSlips } from "./folders.ts";
import { optionSlips } from "./options.ts";
import { peerSlips } from "./peers.ts";
import type { Slip } from "./slip.ts";

export const SLIPS: readonly Slip[] = [...peerSlips, ...folderSlips, ...copySlips, ...optionSlips];
