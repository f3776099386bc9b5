// The change of quorums that needs no catch-up, and so works while a node is down.
import { type Procedure, type Script, startEach, step } from "./procedure.ts";

const OLD = { read: 1, write: 3 };
const RAISED = { read: 2, write: 3 };
const NEW = { read: 2, write: 2 };

const changeWithoutC =
  (configOfC: object): Script =>
  async ({ site, begin }) => {
    await begin({ config: OLD });
    await site.crash("c");
    return [
      ...startEach(site, ["a", "b"], { config: RAISED }),
      ...startEach(site, ["a", "b"], { config: NEW }),
      step("see a and b serve", async () => {
        await site.until(() => site.write("a"));
        await site.until(() => site.read("b"));
      }),
      step("start c", async () => {
        // A node that reaches its peers would refuse the old values.
        const endCut = configOfC === OLD ? site.world.cut?.("c") : undefined;
        await site.start("c", { config: configOfC });
        if (endCut) await site.read("c").finally(endCut);
      }),
    ];
  };

export const quorumsWithNodeDown: Procedure = {
  name: "Change the quorums while a node is down",
  page: "reference/services/quorum-store.md#while-a-node-is-down",
  assumes:
    "`--read` is not lowered, `--write` is not raised, and the node returns with the new values.",
  services: ["quorum-store"],
  script: changeWithoutC(NEW),
  mistakes: { "the node returns with the old values, and reaches no peer": changeWithoutC(OLD) },
};
