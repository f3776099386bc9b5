// A protocol as processes, with a client at each node. Nodes are killed while requests are under way: all at once, then one, in turns.
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { connect } from "../../../impl/kit/client.ts";
import type { Protocol } from "../../../impl/kit/protocol.ts";
import type { Schema, Tagged } from "../../../impl/kit/schema.ts";
import { Tape } from "../../../impl/runtime/simulator/tape.ts";
import { RequestFailed } from "../../../impl/runtime/tcp/request-failed.ts";
import { SpecError } from "../../../specs/language/spec-error.ts";
import { type ClientOperation, findHistoryViolation } from "./histories.ts";
import { createProcessCluster } from "./process-cluster.ts";
import { listNodes, type ProtocolChecks, type SimulatedRow } from "./trials.ts";

export interface ProcessesRow<W extends Schema>
  extends Pick<SimulatedRow<W>, "nodes" | "config" | "next" | "to"> {
  /** Each process imports it: a path from the working folder, or a URL. It exports the protocol, and the table's `mutants`. */
  readonly module: string | URL;
  /** How often nodes are killed: 4. */
  readonly kills?: number;
  /** Answers before each kill, and after the last: 20. */
  readonly answers?: number;
  /** How long these may take, in seconds: 120. */
  readonly seconds?: number;
  readonly large?: true;
}

/** What went wrong, if anything did. @throws SpecError if the nodes cannot be started at all. */
export const runProcessesRow = async <State>(
  protocol: Protocol<Schema, unknown>,
  { config, model }: ProtocolChecks<unknown, State>,
  row: ProcessesRow<Schema>,
  mutant?: string,
): Promise<string | undefined> => {
  const { module, next, kills = 4, answers = 20, seconds = 120 } = row;
  const nodes = listNodes(row);
  const cluster = await createProcessCluster(
    {
      module: String(typeof module === "string" ? pathToFileURL(module) : module),
      name: protocol.name,
      mutant,
    },
    nodes,
    {
      ...config,
      ...row.config,
    },
  );
  const draw = new Tape({ seed: 0 });
  const history: ClientOperation[] = [];
  const isAnswered = ({ result }: ClientOperation): boolean =>
    result !== undefined && ![...model.open, "refused"].includes(result.type);

  /** Asks until there are enough answers, and kills these nodes then. */
  const round = async (victims: readonly string[]): Promise<string | undefined> => {
    const clients = nodes.map((node) =>
      connect(protocol, { at: [cluster.peers[node]], timeoutMs: seconds * 1_000 }),
    );
    const deadline = performance.now() + seconds * 1_000;
    let left = answers;
    let isOver = false;
    const working = clients.map(async (own, i) => {
      while (
        !isOver &&
        left > 0 &&
        performance.now() < deadline &&
        cluster.failure() === undefined
      ) {
        const call = next(draw, history.length, history);
        const client = row.to ? clients[nodes.indexOf(row.to(call))] : own;
        const after = new Set(history.filter(isAnswered).map(({ id }) => id));
        const at =
          history.push({
            id: `${history.length}`,
            client: nodes[i],
            call,
            result: undefined,
            after,
          }) - 1;
        history[at] = {
          ...history[at],
          result: await client[call.type](call).catch(toFailedResult),
        };
        if (isAnswered(history[at])) left--;
        else await sleep(RETRY_DELAY_MS);
      }
    });
    try {
      await Promise.race(working);
      await cluster.kill(victims);
    } finally {
      isOver = true;
      await Promise.all(clients.map((client) => client.close()));
    }
    await Promise.all(working);
    const last = JSON.stringify(
      history.findLast(({ result }) => result !== undefined)?.result ?? "none",
    );
    return (
      cluster.failure() ??
      (left > 0
        ? `only ${answers - left} of ${answers} answers in ${seconds} s; the last: ${last}`
        : undefined)
    );
  };

  try {
    await cluster.start(nodes);
    if (cluster.failure() !== undefined) throw new SpecError(`processes: ${cluster.failure()}`);
    for (let kill = 0; kill < kills; kill++) {
      const victims = kill % 2 === 0 ? nodes : [nodes[((kill - 1) / 2) % nodes.length]];
      const wrong = (await round(victims)) ?? findHistoryViolation(history, model);
      if (wrong !== undefined) return wrong;
      await cluster.start(victims);
    }
    return (await round([])) ?? findHistoryViolation(history, model);
  } finally {
    await cluster.close();
  }
};

/** Milliseconds after a request without an answer. Each such request makes the history harder to judge. */
const RETRY_DELAY_MS = 100;

const toFailedResult = (error: unknown): Tagged | undefined => {
  if (!(error instanceof RequestFailed)) throw error;
  return error.outcome === "not-sent" ? { type: "refused" } : undefined;
};
