// Adds validity to the spec: logs hold only commands that clients have submitted.
import type { AnySpec } from "../../../language/index.ts";
import { addLogValidity } from "../../log-validity.ts";
import { type Constants, raftDisk } from "../raft-disk.ts";
import type { State } from "./ghosts.ts";
import { leavesNoGap } from "./logs.ts";
import { restateGuards } from "./restated-guards.ts";
import type { Log, ServerId } from "./state.ts";

export const addValidity = (plain: ReturnType<typeof raftDisk>): AnySpec => {
  const [Server, Term] = [plain.state.server.keys, plain.state.sent.keys];
  return addLogValidity(plain, {
    everyCommand: (s, test) => {
      const passes = (log: Log) => log.every(({ value }) => test(value));
      return (
        Server.every((i) => passes(s.server[i].log) && passes(s.server[i].disk.log)) && Term.every((t) => passes(s.sent[t].log))
      );
    },
    proposals: ["appendEntry", "changeVoters"],
    isLogged: (s, { i, value }: { i: ServerId; value: number }) => s.server[i].log.at(-1)?.value === value,
    isCommitted: (s, command) =>
      Server.some((i) => s.server[i].log.some(({ value }, k) => k < s.server[i].commitIndex && value === command)),
  });
};

export const raftDiskWithValidity = (constants: Constants) => {
  const plain = raftDisk(constants);
  const actions = restateGuards(plain, constants);
  const hasWrite = actions.sync.guard as (s: object, args: object) => boolean;
  const guard = (s: Pick<State, "server">, args: { readonly i: ServerId }) =>
    hasWrite(s, args) && leavesNoGap(s.server[args.i]);
  return addValidity({ ...plain, actions: { ...actions, sync: { ...actions.sync, guard } } });
};
