// `quorate/redis`: serves Redis clients from a node of the replicated key-value store.
export type { RedisLimits } from "../services/redis/limits.ts";
export {
  type RedisOptions,
  type RedisServer,
  type RedisStatus,
  startRedis,
} from "../services/redis/start-redis.ts";
export type { KeyValueNode } from "../services/redis/store-client.ts";
