export * from "../storage/log-truncation.ts";
export * from "../storage/write-ahead-log.ts";
