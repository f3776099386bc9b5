export * from "../consensus/primary-backup.ts";
export * from "../consensus/primary-backup-faults.ts";
