// Keeps the names that CASPaxos's joining module exported. The logic is in `kit/rejoining.ts`.
import { rejoin } from "../consensus/cas-paxos/cas-paxos.ts";

export { rejectIfFenced as isBarred } from "../consensus/cas-paxos/cas-paxos.ts";
export const {
  Fence: onFence,
  Fenced: onFenced,
  Recall: onRecall,
  Recalled: onRecalled,
} = rejoin.receive;
export const askOthers = rejoin.expire.join;
