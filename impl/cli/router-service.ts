// `quorate ask hash-partitioning`. It uses a router, so `--at` may name any node.
import { connectRouter, routerCommands } from "../partitioning/hash-partitioning/router.ts";
import type { Service } from "./kit-commands.ts";

export const routerService: Service = {
  name: "hash-partitioning",
  commands: routerCommands,
  connect: connectRouter as unknown as Service["connect"],
};
