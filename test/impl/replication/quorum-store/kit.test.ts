import { conformance, type Model } from "../../../../checker/testing/protocol/conformance.ts";
import { mappingWithStateView } from "../../../../impl/kit/state-view.mapping.ts";
import { quorumStoreConfig } from "../../../../impl/replication/quorum-store/config.ts";
import {
  type Plan,
  quorumStoreMapping,
  registerConstants,
} from "../../../../impl/replication/quorum-store/mapping.ts";
import type { Command, KeyCommand } from "../../../../impl/replication/quorum-store/schema.ts";
import { flattenState } from "../../../../impl/replication/quorum-store/state.ts";
import { quorumRegister } from "../../../../specs/replication/quorum-register.ts";
import { register, registerCommand } from "../../kit/register.ts";
import { mutants, store } from "./kit.mutants.ts";

const model: Model<string | null, Command> = {
  initial: null,
  apply: (current, command) => {
    const { state, result } = register.apply(current, command as KeyCommand);
    return {
      state,
      result: command.type !== "get" && result.type === "value" ? { type: "written" } : result,
    };
  },
  open: ["unknown"],
  undone: ["unavailable"],
  ignored: ["version"],
  partOf: (command) => (command as KeyCommand).key,
};

const requests = [
  [0, { type: "put", key: "k", value: "x" }],
  [1, { type: "get", key: "k" }],
] as const;
const plan: Plan = requests.map(([, command], i) => ({ session: `client${i}`, seq: 1, command }));
const race = (...nodes: string[]) => ({
  nodes: nodes.length,
  requests,
  config: { catchUp: false, readRepair: false },
  constants: registerConstants(quorumStoreConfig({ nodes }), plan),
});
const module = new URL("./kit.mutants.ts", import.meta.url);

conformance({
  protocol: store,
  spec: quorumRegister,
  mapping: (target, { nodes }) =>
    mappingWithStateView(quorumStoreMapping(nodes, plan)(target), flattenState),
  config: { limits: { log: 6, writes: 2, chunk: { keys: 1, units: 1 } } },
  model,
  explored: {
    "2 nodes": { ...race("a", "b"), states: 120 },
    "2 nodes, one crash": { ...race("a", "b"), crashes: 1, states: 916, large: true },
  },
  toured: {
    "3 nodes": {
      ...race("a", "b", "c"),
      never: ["clientAsksAgain"],
      steps: [1871, 8623],
      large: true,
    },
  },
  simulated: {
    nodes: 3,
    seeds: 10,
    next: (draw, count) => registerCommand(draw, count, `k${Math.floor(count / 6)}`),
  },
  processes: {
    module,
    nodes: 3,
    next: (draw, count) => registerCommand(draw, count, `k${count % 8}`),
    large: true,
  },
  mutants,
});
