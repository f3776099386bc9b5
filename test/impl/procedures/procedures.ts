// Every procedure that the manual gives operators, with the assumption that makes it safe.
//
// run.ts follows a procedure under faults, on the machines of site.ts. Its callers are
// services/cluster/procedures.ci.test.ts, in virtual time, and real-nodes.large.test.ts. The table
// of conformance is generated from the same list. slips/ has what operators do by mistake.
import { backupProcedures } from "./backups.ts";
import { recoverProcedure } from "./coordinator.ts";
import { diskProcedures } from "./disks.ts";
import { emptyFolderProcedures } from "./empty-folders.ts";
import { memberProcedures } from "./members.ts";
import type { Procedure, Script } from "./procedure.ts";
import { quorumsWithNodeDown } from "./quorums.ts";
import { raidProcedure } from "./raid.ts";
import type { ServiceName } from "./services.ts";
import { settingProcedures } from "./settings.ts";
import { upgradeProcedures } from "./upgrades.ts";

export const PROCEDURES: readonly Procedure[] = [
  ...backupProcedures,
  ...upgradeProcedures,
  ...diskProcedures,
  ...memberProcedures,
  ...settingProcedures,
  ...emptyFolderProcedures,
  recoverProcedure,
  raidProcedure,
  quorumsWithNodeDown,
];

export interface Case {
  readonly title: string;
  readonly service: ServiceName;
  readonly script: Script;
}

export const listCases = ({ name, services, script }: Procedure): Case[] => {
  const scripts: [string, Script][] =
    typeof script === "function"
      ? [[name, script]]
      : Object.entries(script).map(([variant, one]) => [`${name} (${variant})`, one]);
  return services.flatMap((service) =>
    scripts.map(([title, one]) => ({ title: `${service}: ${title}`, service, script: one })),
  );
};
