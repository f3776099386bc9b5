// Maps the servers' disks, the view server and one client's replies to
// specs/consensus/primary-backup/primary-backup-faults.ts. The spec starts in view 1, with the
// first two nodes. A server that is down maps to one that takes no steps.
import type { primaryBackup as primaryBackupSpec } from "../../specs/consensus/primary-backup/primary-backup-faults.ts";
import { type Instance, type Mapping, unobserved } from "../../specs/language/index.ts";
import { primaryBackup } from "../consensus/primary-backup/primary-backup.ts";
import { getViewServerState, type ServerState } from "../consensus/primary-backup/schema.ts";
import type { View, ViewServerState } from "../consensus/primary-backup/view-server.ts";
import { diskSteps, durableStates } from "../kit/conformance/on-disk.mapping.ts";
import type { RuntimeTypes } from "../kit/create-core.ts";
import type { RequestId } from "../kit/protocol.ts";
import type { Cluster, ClusterEvent } from "../runtime/cluster.ts";
import { keyValue } from "../storage/key-value/key-value.ts";

const store = primaryBackup(keyValue);

type Spec = ReturnType<typeof primaryBackupSpec>;
export type Types = RuntimeTypes<typeof store.schema, ServerState>;

interface Scenario {
  readonly nodes: readonly string[];
  /** Requests for a single key. Each `put` has a unique value. */
  readonly requests: readonly (RequestId & { readonly command: Types["command"] })[];
}

/** Returns the view server's state, from the live replica with the highest commit index. */
export const getViewServer = ({ nodes }: Cluster<Types>): ViewServerState => {
  const states = Object.values(nodes).flatMap((host) => (host.up ? [host.core.state] : []));
  return getViewServerState(
    states.reduce((one, other) => (other.views.commitIndex > one.views.commitIndex ? other : one)),
  );
};

export const primaryBackupMapping = (
  { spec }: Instance<Spec>,
  { nodes, requests }: Scenario,
): Mapping<Spec, Cluster<Types>, ClusterEvent<Types>> => {
  const ids = spec.state.server.keys.values;
  const ops = spec.state.operation.keys.values;
  const statesOf = durableStates(store, nodes);
  const idOf = (node: string | null) => (node === null ? null : ids[nodes.indexOf(node)]);
  const viewOf = ({ number, primary, backup }: View) =>
    ({ type: "View", number, primary: idOf(primary), backup: idOf(backup) }) as const;
  const opOf = ({ session, seq }: RequestId) =>
    ops[requests.findIndex((one) => one.session === session && one.seq === seq)];
  const writeOf = (value: string | null) =>
    value === null
      ? null
      : ops[requests.findIndex(({ command }) => command.type === "put" && command.value === value)];
  const resultOf = ({ command, result }: Cluster<Types>["replies"][number]) => {
    if (result.type !== "value")
      throw new Error(`a client received ${result.type}, which the spec does not model`);
    return command.type === "put"
      ? ({ type: "Written" } as const)
      : ({ type: "Value", value: writeOf(result.value) } as const);
  };

  return {
    view: (cluster) => {
      const states = statesOf(cluster);
      const { view: latest, isAcknowledged } = getViewServer(cluster);
      const results = new Map(cluster.replies.map((reply) => [opOf(reply), resultOf(reply)]));
      return {
        viewServer: {
          replicasUp: 1,
          view: viewOf(
            latest.number === 0 ? { number: 1, primary: nodes[0], backup: nodes[1] } : latest,
          ),
          isAcknowledged: isAcknowledged || latest.number <= 1,
        },
        server: (id) => {
          const { self, view, answered } = states[ids.indexOf(id)];
          // A spare can learn of a stale view, and late messages still reach that view's servers.
          const hasRole = view.primary === self || view.backup === self;
          const log = requests
            .filter(({ session, seq }) => answered[session]?.[seq] !== undefined)
            .map(opOf);
          return {
            up: true,
            view: hasRole ? viewOf(view) : unobserved,
            log: hasRole && view.number === latest.number ? log : unobserved,
            isReady: unobserved,
            accepted: unobserved,
          };
        },
        operation: (op) => {
          if (results.has(op)) return "done";
          return cluster.requests.some((request) => opOf(request) === op) ? unobserved : "waiting";
        },
        faultsLeft: 0,
        viewFaultsLeft: 0,
        history: {
          observed: (op) => ({
            client: unobserved,
            call: unobserved,
            after: unobserved,
            result: results.get(op) ?? unobserved,
          }),
        },
      };
    },
    actions: { ...diskSteps, request: () => ["invoke", "stutter"], deliver: () => unobserved },
    // A new primary immediately answers requests that it applied as the backup. In the spec, it
    // forwards them again first.
    hidden: ["forward", "answer"],
  };
};
