export * from "../consensus/zab.ts";
export * from "../consensus/zab-recovery.ts";
