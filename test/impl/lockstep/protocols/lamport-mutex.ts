// The plan of Lamport's mutex, and the seeded bugs that it must detect. "Letters" are numbered
// messages that are resent until confirmed, and `line` is a node's queue of clients.

import { createLamportMutexPlan } from "../../../../impl/clocks/lamport-mutex/conformance/lamport-mutex-plan.mapping.ts";
import {
  type LamportMutexState,
  lamportMutex,
} from "../../../../impl/clocks/lamport-mutex/lamport-mutex.ts";
import { mutate, type ProtocolMutation } from "../../../../impl/kit/protocol.ts";
import type { LockstepCase } from "../runs.ts";

const { apply, receive } = lamportMutex;
const serve = lamportMutex.serve as Exclude<typeof lamportMutex.serve, (...args: never) => void>;
const withBug = (bug: ProtocolMutation<typeof lamportMutex.schema, LamportMutexState>) =>
  createLamportMutexPlan(mutate(lamportMutex, bug));

export const lamportMutexCase: LockstepCase = {
  plan: createLamportMutexPlan(),
  spec: "lamport-mutex",
  sources: "clocks/lamport-mutex/lamport-mutex.ts",
  specOnlyFields: ["process[].asked"],
  bugs: {
    "a node forgets the requests of others": withBug({
      apply: {
        Received: (state, record) => {
          apply.Received(state, record);
          state.process.peers[record.from].request = 0;
        },
      },
    }),
    "a letter overtakes an earlier one": withBug({
      receive: {
        Letters: (node, { after, letters }, from) => {
          const { received } = node.state.process.peers[from];
          const reversed = letters.slice(received - after).toReversed();
          receive.Letters(node, { type: "Letters", after: received, letters: reversed }, from);
        },
      },
    }),
    "a letter that arrives twice is handled twice": withBug({
      receive: {
        Letters: (node, message, from) =>
          receive.Letters(
            node,
            { ...message, after: node.state.process.peers[from].received },
            from,
          ),
      },
    }),
    "a letter is confirmed before it is on disk": withBug({ early: ["Confirmed"] }),
    "a checkpoint forgets the clock": withBug({
      checkpoint: ({ process }) => [{ type: "Checkpoint", process: { ...process, clock: 1 } }],
    }),
    "any client can release the lock": withBug({
      serve: {
        release: (node, command, request) => {
          const { critical, line } = node.state.process;
          serve.release(node, critical ? { ...command, owner: line[0] } : command, request);
        },
      },
    }),
  },
};
