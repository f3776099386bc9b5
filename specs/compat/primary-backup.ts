export * from "../consensus/primary-backup/primary-backup.ts";
export * from "../consensus/primary-backup/primary-backup-faults.ts";
