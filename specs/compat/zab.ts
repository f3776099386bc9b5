export * from "../consensus/zab/zab.ts";
export * from "../consensus/zab/zab-recovery.ts";
