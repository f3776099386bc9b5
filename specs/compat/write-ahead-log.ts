export * from "../storage/write-ahead-log/log-truncation.ts";
export * from "../storage/write-ahead-log/write-ahead-log.ts";
