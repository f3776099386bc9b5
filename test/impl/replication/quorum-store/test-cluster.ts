// Three nodes of the quorum store that take one request at a time. Disks sync at once, and messages
// arrive in order unless the network is split.
import type { QuorumStoreOptions } from "../../../../impl/replication/quorum-store/config.ts";
import type { Command, Message, Result } from "../../../../impl/replication/quorum-store/schema.ts";
import { TestNode } from "./test-node.ts";

export class TestCluster {
  readonly #nodes: Record<string, TestNode>;
  #seq = 0;

  constructor(options: Partial<QuorumStoreOptions> = {}) {
    this.#nodes = Object.fromEntries(
      ["a", "b", "c"].map((id) => [id, new TestNode(options, undefined, id)]),
    );
  }

  /**
   * Sends a request to the first node of `reachable`, such as "ab". Messages to any other node are
   * lost, and so are those of the type `loses`. Returns undefined if the coordinator is left waiting.
   */
  request(
    reachable: string,
    command: Command,
    { loses }: { loses?: Message["type"] } = {},
  ): Result | undefined {
    const seq = ++this.#seq;
    let result: Result | undefined;
    this.#nodes[reachable[0]].request(seq, command);
    while (Object.values(this.#nodes).some(({ effects }) => effects.length > 0)) {
      for (const [id, node] of Object.entries(this.#nodes)) {
        while (node.state.durable < node.state.lsn) node.syncTo(node.state.lsn);
        for (const effect of node.effects.splice(0)) {
          if (effect.kind === "reply" && effect.seq === seq) result = effect.result;
          if (
            effect.kind === "send" &&
            reachable.includes(effect.to) &&
            effect.message.type !== loses
          )
            this.#nodes[effect.to].receive(id, effect.message);
        }
      }
    }
    return result;
  }
}
