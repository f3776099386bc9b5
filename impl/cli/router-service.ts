// `quorate ask hash-partitioning`: through a router, so that any node will do for `--at`.
import { connectRouter, routerCommands } from "../partitioning/hash-partitioning/router.ts";
import type { Service } from "./kit-commands.ts";

export const routerService: Service = {
  name: "hash-partitioning",
  commands: routerCommands,
  connect: connectRouter as unknown as Service["connect"],
};
