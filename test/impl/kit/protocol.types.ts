// The state keeps its type if `initial` takes its config, and handlers are declared elsewhere.
import { expectTypeOf } from "vitest";
import { type Node, natural, type Protocol, protocol, schema } from "../../../impl/entries/kit.ts";

const counterSchema = schema({
  config: {},
  messages: { Ping: {} },
  records: { Count: { count: natural } },
  commands: { get: {} },
  results: { done: {} },
  timers: { tick: {} },
});
const identity = { name: "counter", version: 1, schema: counterSchema };

interface State {
  count: number;
  peers: string[];
}

const bump = (node: Node<typeof counterSchema, State>): void =>
  void node.append({ type: "Count", count: node.state.count + 1 });
const applyCount = (state: State, { count }: { count: number }): void => void (state.count = count);

const counter = protocol(identity, {
  initial: (config): State => ({ count: 0, peers: [...config.nodes] }),
  apply: { Count: applyCount },
  checkpoint: ({ count }) => [{ type: "Count" as const, count }],
  serve: { get: (node) => void expectTypeOf(node.state).toEqualTypeOf<State>() },
  receive: { Ping: (node) => bump(node) },
  expire: { tick: bump },
});
expectTypeOf(counter).toEqualTypeOf<Protocol<typeof counterSchema, State>>();

protocol(identity, {
  initial: (config) => ({ total: config.nodes.length }),
  apply: { Count: () => {} },
  checkpoint: () => [],
  // @ts-expect-error: the state has no such field.
  serve: { get: (node) => void node.state.totl },
  receive: { Ping: () => {} },
  // @ts-expect-error: this handler is for another state.
  expire: { tick: bump },
});

// @ts-expect-error: the other handlers are missing.
protocol(identity, { initial: (config) => ({ total: config.nodes.length }) });
