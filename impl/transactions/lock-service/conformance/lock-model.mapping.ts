// Models the replies of the lock service, for its conformance plan. It shares no code with
// transactions/lock-service/lock-service.ts. Its state has the form in which the service is saved.
import type { MachineModel } from "../../../kit/conformance/reference-machine.mapping.ts";

interface Lease {
  readonly token: number;
  readonly lease: number;
  readonly milliseconds: number;
}

interface State {
  locks: Record<string, Lease>;
  /** The number of leases so far. A renewal starts a new lease. */
  lease: number;
}

/** The fields of all commands. Each has only some. */
interface Command {
  readonly name: string;
  readonly token: number;
  readonly milliseconds: number;
  readonly waited?: number;
}

const LOST = { type: "lost" };

const isHolder = ({ locks }: State, { name, token }: Command): boolean =>
  name in locks && locks[name].token === token;

const describeLock = ({ locks }: State, { name }: Command) =>
  name in locks
    ? { type: "held", lease: locks[name].lease, milliseconds: locks[name].milliseconds }
    : { type: "free" };

const startLease = (s: State, name: string, token: number, milliseconds: number) => {
  s.lease += 1;
  s.locks[name] = { token, lease: s.lease, milliseconds };
  return { type: "granted", token, milliseconds };
};

export const lockModel: MachineModel<State, Command> = {
  reads: ["holder"],
  initial: () => ({ locks: {}, lease: 0 }),
  apply: {
    // A new holder's token is greater than every earlier token of every lock.
    acquire: (s, command) => {
      const { name, waited, milliseconds } = command;
      const isAvailable = !(name in s.locks) || waited === s.locks[name].lease;
      return isAvailable
        ? startLease(s, name, s.lease + 1, milliseconds)
        : describeLock(s, command);
    },
    renew: (s, command) => {
      const { name, token } = command;
      return isHolder(s, command) ? startLease(s, name, token, s.locks[name].milliseconds) : LOST;
    },
    release: (s, command) => {
      if (!isHolder(s, command)) return LOST;
      delete s.locks[command.name];
      return describeLock(s, command);
    },
    holder: describeLock,
  },
};
