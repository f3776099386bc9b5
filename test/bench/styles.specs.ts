// One system in ten styles: each of six nodes takes a job, one of nine, and finishes it. All have a million states and the same steps,
// so what differs is the cost of the style. The last specs are other systems: Multi-Paxos with its messages in one
// set and in two, with larger types and with symmetry, and a short search from many initial states.
import {
  boolean,
  ids,
  instance,
  listOf,
  mapOf,
  optional,
  ordered,
  range,
  record,
  setOf,
  spec,
  tuple,
  unordered,
  variants,
} from "../../specs/language/index.ts";
import { multiPaxos } from "./multi-paxos.ts";

const Node = ids("node", 6);
const Job = range(1, 9);
const any = { n: Node };
const anyJob = { n: Node, job: Job };

export const scalars = instance(
  () =>
    spec({
      name: "scalars",
      state: { job: mapOf(Node, optional(Job)) },
      init: { job: null },
      actions: {
        take: {
          params: anyJob,
          guard: (s, { n }) => s.job[n] === null,
          effect: (s, { n, job }) => {
            s.job[n] = job;
          },
        },
        finish: {
          params: any,
          guard: (s, { n }) => s.job[n] !== null,
          effect: (s, { n }) => {
            s.job[n] = null;
          },
        },
      },
    }),
  {},
);

export const records = instance(
  () =>
    spec({
      name: "records",
      state: { node: mapOf(Node, record({ busy: boolean, job: Job })) },
      init: { node: { busy: false, job: 1 } },
      actions: {
        take: {
          params: anyJob,
          guard: (s, { n }) => !s.node[n].busy,
          effect: (s, { n, job }) => {
            s.node[n].busy = true;
            s.node[n].job = job;
          },
        },
        finish: {
          params: any,
          guard: (s, { n }) => s.node[n].busy,
          effect: (s, { n }) => {
            s.node[n].busy = false;
            s.node[n].job = 1;
          },
        },
      },
    }),
  {},
);

export const tagged = instance(
  () =>
    spec({
      name: "variants",
      state: { node: mapOf(Node, variants({ Idle: {}, Busy: { job: Job } })) },
      init: { node: { type: "Idle" } },
      actions: {
        take: {
          params: anyJob,
          guard: (s, { n }) => s.node[n].type === "Idle",
          effect: (s, { n, job }) => {
            s.node[n] = { type: "Busy", job };
          },
        },
        finish: {
          params: any,
          guard: (s, { n }) => s.node[n].type === "Busy",
          effect: (s, { n }) => {
            s.node[n] = { type: "Idle" };
          },
        },
      },
    }),
  {},
);

export const lists = instance(
  () =>
    spec({
      name: "lists",
      state: { jobs: mapOf(Node, listOf(Job, { atMost: 1 })) },
      init: { jobs: [] },
      actions: {
        take: {
          params: anyJob,
          guard: (s, { n }) => s.jobs[n].length === 0,
          effect: (s, { n, job }) => void s.jobs[n].push(job),
        },
        finish: {
          params: any,
          guard: (s, { n }) => s.jobs[n].length > 0,
          effect: (s, { n }) => void s.jobs[n].shift(),
        },
      },
    }),
  {},
);

export const sets = instance(
  () =>
    spec({
      name: "sets",
      state: { jobs: mapOf(Node, setOf(Job)) },
      init: { jobs: [] },
      actions: {
        take: {
          params: anyJob,
          guard: (s, { n }) => s.jobs[n].size === 0,
          effect: (s, { n, job }) => void s.jobs[n].add(job),
        },
        finish: {
          params: any,
          guard: (s, { n }) => s.jobs[n].size > 0,
          effect: (s, { n }) => void s.jobs[n].clear(),
        },
      },
    }),
  {},
);

export const matrix = instance(
  () =>
    spec({
      name: "matrix",
      state: { has: mapOf(Node, mapOf(Job, boolean)) },
      init: { has: false },
      actions: {
        take: {
          params: anyJob,
          guard: (s, { n }) => !Job.some((job) => s.has[n][job]),
          effect: (s, { n, job }) => {
            s.has[n][job] = true;
          },
        },
        finish: {
          params: anyJob,
          guard: (s, { n, job }) => s.has[n][job],
          effect: (s, { n, job }) => {
            s.has[n][job] = false;
          },
        },
      },
    }),
  {},
);

export const pairs = instance(
  () =>
    spec({
      name: "set-of-pairs",
      state: { taken: setOf(tuple(Node, Job)) },
      init: { taken: [] },
      actions: {
        take: {
          params: anyJob,
          guard: (s, { n }) => !s.taken.some(([by]) => by === n),
          effect: (s, { n, job }) => void s.taken.add([n, job]),
        },
        finish: {
          params: anyJob,
          guard: (s, { n, job }) => s.taken.has([n, job]),
          effect: (s, { n, job }) => void s.taken.remove([n, job]),
        },
      },
    }),
  {},
);

export const offered = instance(
  () =>
    spec({
      name: "offered-arguments",
      state: { job: mapOf(Node, optional(Job)), idle: setOf(Node) },
      init: { job: null, idle: Node.values },
      actions: {
        take: {
          params: { n: { of: Node, from: (s) => [...s.idle] }, job: Job },
          effect: (s, { n, job }) => {
            s.job[n] = job;
            s.idle.remove(n);
          },
        },
        finish: {
          params: any,
          guard: (s, { n }) => !s.idle.has(n),
          effect: (s, { n }) => {
            s.job[n] = null;
            s.idle.add(n);
          },
        },
      },
    }),
  {},
);

const messages = { Do: { job: Job } };

export const bag = instance(() => {
  const network = unordered({ between: Node, messages, atMost: Node.size });
  return spec({
    name: "unordered",
    state: { network, busy: setOf(Node) },
    init: { network: [], busy: [] },
    actions: {
      take: {
        params: anyJob,
        guard: (s, { n }) => !s.busy.has(n),
        effect: (s, { n, job }) => {
          s.busy.add(n);
          s.network.send({ type: "Do", from: n, to: n, job });
        },
      },
      finish: {
        params: { m: network.any("Do") },
        effect: (s, { m }) => {
          s.busy.remove(m.to);
          s.network.consume(m);
        },
      },
    },
  });
}, {});

export const queues = instance(() => {
  const network = ordered({ between: Node, messages, atMost: 1 });
  return spec({
    name: "ordered",
    state: { network },
    init: { network: [] },
    actions: {
      take: {
        params: anyJob,
        guard: (s, { n }) => s.network.where({ type: "Do", from: n, to: n }).length === 0,
        effect: (s, { n, job }) => void s.network.send({ type: "Do", from: n, to: n, job }),
      },
      finish: { params: { m: network.any("Do") }, effect: (s, { m }) => void s.network.consume(m) },
    },
  });
}, {});

export const oneSentSet = instance(multiPaxos, { isSplit: false });
export const twoSentSets = instance(multiPaxos, { isSplit: true });
export const hugeSentSet = instance(multiPaxos, { isSplit: false, ballots: 7 });
export const oneSymmetricSentSet = instance(
  multiPaxos,
  { isSplit: false },
  { name: "symmetric", symmetry: true },
);
export const twoSymmetricSentSets = instance(
  multiPaxos,
  { isSplit: true },
  { name: "symmetric", symmetry: true },
);

/** 655,200 initial states, each with one step at most. */
export const manyInitialStates = instance(
  () => {
    const Account = range(0, 1);
    const params = { first: range(0, 89), second: range(0, 90), limit: range(1, 80) };
    return spec({
      name: "many-initial-states",
      state: { balance: mapOf(Account, range(0, 90)), limit: params.limit, log: setOf(Account) },
      init: {
        params,
        state: ({ first, second, limit }) => ({
          balance: (account) => (account === 0 ? first : second),
          limit,
          log: [],
        }),
      },
      actions: {
        withdraw: {
          guard: (s) => s.balance[0] > s.limit,
          effect: (s) => {
            s.balance[0] -= 1;
          },
        },
      },
    });
  },
  {},
  { deadlockAllowed: "the limit is reached" },
);
