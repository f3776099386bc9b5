// Every procedure that the manual gives operators, with the assumption that makes it safe.
//
// run.ts follows a procedure under faults, on the machines of site.ts. Its callers are
// services/cluster/procedures.ci.test.ts, in virtual time, and real-nodes.large.test.ts. The table
// of conformance is generated from the same list.
import { backupProcedures } from "./backups.ts";
import { diskProcedures } from "./disks.ts";
import { memberProcedures } from "./members.ts";
import type { Description, Procedure, Script } from "./procedure.ts";
import type { ServiceName } from "./services.ts";
import { settingProcedures } from "./settings.ts";
import { upgradeProcedures } from "./upgrades.ts";

export const PROCEDURES: readonly Procedure[] = [
  ...backupProcedures,
  ...upgradeProcedures,
  ...diskProcedures,
  ...memberProcedures,
  ...settingProcedures,
];

/** These change no cluster that holds data, so `runProcedure` does not apply to them. */
export const OTHER_PROCEDURES: readonly (Description & { readonly tested: string })[] = [
  {
    name: "Call `recover()`",
    page: "reference/services/commit-coordinator.md#recover-from-crashes",
    assumes: "A resource manager's `commit` and `abort` can be repeated.",
    tested: "only in the comparison of `commit-coordinator` above",
  },
  {
    name: "Rebuild a disk of a RAID",
    page: "reference/storage.md#store-blocks-on-several-disks-createraid",
    assumes: "The journal and all other disks are intact.",
    tested: "only in the comparison of `createRaid` above",
  },
  {
    name: "Start again on empty folders",
    page: "how-to/replace-a-disk.md",
    assumes: "All old nodes and lock holders have stopped.",
    loses: "everything",
    tested: "not tested: it is a first start",
  },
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
