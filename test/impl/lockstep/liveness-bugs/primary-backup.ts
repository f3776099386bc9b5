import { createPrimaryBackupPlan } from "../../../../impl/consensus/primary-backup/conformance/primary-backup-plan.mapping.ts";
import { primaryBackup } from "../../../../impl/consensus/primary-backup/primary-backup.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";
import { AFTER_A_CRASH, type LivenessBug, skippingTimer } from "../liveness-bug.ts";

export const livenessBugs: Readonly<Record<string, LivenessBug>> = {
  "the view server never elects a second leader": {
    plan: createPrimaryBackupPlan(
      skippingTimer(
        primaryBackup(keyValue),
        "views",
        ({ state: { views }, self }, { timer }) =>
          timer.type === "election" && ![null, self].includes(views.leader),
      ),
    ),
    report: AFTER_A_CRASH,
  },
};
