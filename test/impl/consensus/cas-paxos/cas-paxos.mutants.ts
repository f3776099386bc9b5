// Seeded CASPaxos bugs. They have their own module because child processes import them.
import { casPaxos } from "../../../../impl/consensus/cas-paxos/cas-paxos.ts";

const Accept: typeof casPaxos.receive.Accept = (node, { key, ballot, value }, from) => {
  node.append({ type: "Accepted", key, ballot, value });
  node.send(from, { type: "Accepted", key, ballot });
};
const start: typeof casPaxos.start = ({ state }) => void Object.assign(state, { registers: {} });
// CI tries only the first mode, which is the quickest.
const foundBy = ["simulated", "explored", "toured"];

export { casPaxos };
export const mutants = {
  "an acceptor forgets what it promised": { mistake: { apply: { Promised: () => {} } }, foundBy },
  "an acceptor ignores a later promise": { mistake: { receive: { Accept } }, foundBy },
  "Accepted is sent before it is on disk": {
    mistake: { early: ["Accepted"] },
    foundBy: ["explored", "toured", "simulated"],
  },
  "a restart loses the registers": { mistake: { start }, foundBy: [...foundBy, "processes"] },
} as const;
