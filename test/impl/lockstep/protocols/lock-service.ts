// The plan of the lock service, and the seeded bugs that it must detect.
import {
  createLockServicePlan,
  countingLockService as lockService,
} from "../../../../impl/transactions/lock-service/conformance/lock-service-plan.mapping.ts";
import type { LockstepCase } from "../runs.ts";
import { raftCase } from "./raft.ts";

const { apply } = lockService;
const withBug = (bug: Partial<typeof apply>) =>
  createLockServicePlan({ ...lockService, apply: { ...apply, ...bug } });

export const lockServiceCase: LockstepCase = {
  plan: createLockServicePlan(),
  spec: "raft-disk",
  sources: "transactions/lock-service/lock-service.ts",
  specOnlyFields: raftCase.specOnlyFields ?? [],
  bugs: {
    // Only the reply is wrong. The lock stays with its holder.
    "a former holder's renewal is granted": withBug({
      renew: (service, command) => {
        const lock = service.locks[command.name];
        return lock !== undefined && command.token < lock.token
          ? { type: "granted", token: command.token, milliseconds: lock.milliseconds }
          : apply.renew(service, command);
      },
    }),
    "a renewal does not start a new lease": withBug({
      renew: (service, command) => apply.renew(JSON.parse(JSON.stringify(service)), command),
    }),
    "a former holder releases the lock": withBug({
      release: (service, command) =>
        apply.release(service, { ...command, token: service.locks[command.name]?.token ?? 0 }),
    }),
    "tokens begin anew once all locks are free": withBug({
      release: (service, command) => {
        const result = apply.release(service, command);
        if (Object.keys(service.locks).length === 0) service.lease = 0;
        return result;
      },
    }),
    "a client that waited out a lease takes the lock although it was renewed": withBug({
      acquire: (service, command) => {
        const lock = service.locks[command.name];
        const isFirstLease = lock !== undefined && command.waited === lock.token;
        return apply.acquire(service, isFirstLease ? { ...command, waited: lock.lease } : command);
      },
    }),
    "a waiting client is told its own lease's length, and not the holder's": withBug({
      acquire: (service, command) => {
        const result = apply.acquire(service, command);
        return result.type === "held" ? { ...result, milliseconds: command.milliseconds } : result;
      },
    }),
  },
};
