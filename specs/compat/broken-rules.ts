// Two actions that violate the assumptions of three-phase commit, to show that it depends on them: a site decides without a new
// coordinator, and the network partitions.
import { subsets } from "../language/index.ts";
import { actions, type Sites } from "./sites.ts";

export const brokenRules = ({ constants: { alone = false, partitions = false }, Site, first, isUndecided, misses }: Sites) =>
  actions({
    decideAlone: {
      when: alone,
      params: { site: Site },
      by: "site",
      guard: { isUndecided, missesFirst: (s, { site }) => s.site[site].up && misses(s, site, first) },
      effect: (s, { site }) => {
        s.site[site].state = s.site[site].state === "preCommitted" ? "committed" : "aborted";
      },
    },

    partition: {
      when: partitions,
      environment: true,
      params: { side: subsets(Site) },
      guard: (s, { side }) => side.length > 0 && !side.includes(first) && Site.every((one) => !s.site[one].apart),
      effect: (s, { side }) => {
        for (const one of side) s.site[one].apart = true;
      },
    },
  });
