import { realServer, startRealServer } from "../../../impl/services/key-value/redis/real-server.ts";

export const startRedis = () => {
  if (realServer === undefined) throw new Error("Install redis-server or valkey-server.");
  return startRealServer(realServer);
};
