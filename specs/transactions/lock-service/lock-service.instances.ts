// Instances of the lock service with two to four clients, with and without fencing, and its mutants.
import { instancesOf, mutant } from "../../language/index.ts";
import { lockService } from "./lock-service.ts";

export { lockService };

const instance = instancesOf(import.meta.url);

export const two = instance(
  lockService,
  { clients: 2, fencing: true },
  { name: "2", expect: { states: 66, generated: 117, depth: 10 } },
);
export const three = instance(
  lockService,
  { clients: 3, fencing: true },
  { name: "3", expect: { states: 926, generated: 2_017, depth: 15 } },
);

export const four = instance(
  lockService,
  { clients: 4, fencing: true },
  { name: "4", expect: { states: 18_056, generated: 46_289, depth: 20 } },
);

/** A paused client writes after its lease has expired. */
export const unfenced = instance(
  lockService,
  { clients: 2, fencing: false },
  { name: "unfenced", expect: { verdict: "violated", breaks: "nobodyBetween", states: 66, generated: 111, depth: 10 } },
);

const { keys: Client } = two.spec.state.client;

export const readsUnseen = mutant(two, "a read does not show its token to the disk", {
  actions: {
    read: {
      effect: (s, { c }) => {
        s.client[c].read = s.disk.version;
      },
    },
  },
  breaks: "nobodyBetween",
  after: 9,
});

export const sameToken = mutant(two, "a lease has the token of the last one", {
  actions: {
    grant: {
      effect: (s, { c }) => {
        s.service.token = 1;
        s.service.holder = c;
        s.client[c].state = "holding";
        s.client[c].token = 1;
      },
    },
  },
  breaks: "tokensDiffer",
  after: 5,
  also: ["nobodyBetween", "allWrite"],
});

/** Without expiry the lease is an ordinary lock, which a crashed client holds forever. */
export const neverEnds = mutant(two, "a lease does not end by itself", {
  actions: { leaseEnds: { when: false } },
  breaks: "granted",
  after: 3,
  also: ["twoHolders"],
});

export const keepsLease = mutant(two, "a lease is granted once", {
  actions: { grant: { guard: { free: (s) => s.service.token === 0 } } },
  breaks: "allWrite",
  also: ["granted", "twoHolders", "deadlock"],
});

export const noPause = mutant(two, "a lease ends only when its holder is done", {
  actions: { leaseEnds: { guard: (s) => Client.every((c) => s.client[c].state !== "holding") && s.service.holder !== null } },
  breaks: "twoHolders",
  also: ["granted"],
});

/** Fencing alone still protects the disk, but each new client would make the holder's work fail. */
export const grantsWhileHeld = mutant(two, "the service grants the lock while it is held", {
  actions: { grant: { guard: { free: () => true } } },
  breaks: "oneLease",
  after: 4,
});
