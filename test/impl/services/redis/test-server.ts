// A node of the key-value store in this process, with a server for clients of Redis.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { raft } from "../../../../impl/consensus/raft/raft.ts";
import { start } from "../../../../impl/kit/start.ts";
import {
  type RedisOptions,
  type RedisServer,
  startRedis,
} from "../../../../impl/services/redis/start-redis.ts";
import { keyValue } from "../../../../impl/storage/key-value/key-value.ts";

export interface TestServer extends RedisServer {
  /** Stops the node but leaves the Redis port open. */
  stop(): Promise<void>;
}

export const startTestServer = async (options?: RedisOptions): Promise<TestServer> => {
  const data = mkdtempSync(join(tmpdir(), "quorate-redis-"));
  const node = await start(raft(keyValue), {
    data: join(data, "a"),
    config: { election: [50, 100] },
  });
  const server = await startRedis(node, options);
  return {
    ...server,
    stop: node.close,
    close: async () => {
      await server.close();
      await node.close();
      rmSync(data, { recursive: true, force: true });
    },
  };
};
