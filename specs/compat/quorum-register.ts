export * from "../replication/quorum-store/quorum-register.ts";
export * from "../replication/quorum-store/quorum-register-faults.ts";
