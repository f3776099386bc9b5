// Slips that start a node on the wrong folder, as a volume that is not mounted does.
import { anyOf, OTHER_CLUSTER, WAITING, WIPED } from "./causes.ts";
import { ALL, ON_RAFT, REPLACEABLE, REPLICATED } from "./services.ts";
import type { Slip } from "./slip.ts";

const EMPTY = { folder: "empty" };

const emptyFolderSlips: readonly Slip[] = [
  {
    name: "one folder is empty",
    services: ALL,
    run: (hosts) => hosts.start("c", EMPTY),
    cause: WIPED,
    unaffected: "ab",
  },
  {
    name: "two folders are empty while the third node runs",
    services: ALL,
    run: (hosts) => hosts.start("ab", EMPTY),
    cause: anyOf(WIPED, OTHER_CLUSTER),
  },
  {
    name: "two folders are empty, and the third node starts last",
    services: ALL,
    run: async (hosts) => {
      await hosts.stop();
      await hosts.start("ab", EMPTY);
      await hosts.use();
      await hosts.start("c");
    },
    cause: anyOf(WIPED, OTHER_CLUSTER),
  },
  {
    name: "two folders are empty while the third node is down",
    services: ALL,
    run: async (hosts) => {
      await hosts.stop();
      await hosts.start("ab", EMPTY);
    },
    cause: WAITING,
  },
  {
    name: "two nodes restart on the folders that they have created by mistake",
    services: ALL,
    run: async (hosts) => {
      await hosts.stop();
      await hosts.start("ab", EMPTY);
      await hosts.use();
      await hosts.start("a", EMPTY);
      await hosts.start("b", { ...EMPTY, initialise: false });
    },
    cause: WAITING,
  },
  {
    name: "four of five folders are empty while the fifth node is down",
    services: ALL,
    usual: { peers: "abcde" },
    run: async (hosts) => {
      await hosts.stop();
      await hosts.start("abcd", EMPTY);
    },
    cause: WAITING,
  },
  {
    name: "all folders are empty",
    services: ALL,
    run: (hosts) => hosts.start("abc", EMPTY),
    undetectable: "emptyFolders",
  },
  {
    name: "all folders are empty, and then one real folder returns",
    services: ALL,
    run: async (hosts) => {
      await hosts.start("abc", EMPTY);
      await hosts.use();
      await hosts.start("c");
    },
    cause: OTHER_CLUSTER,
    undetectable: "emptyFolders",
  },
  {
    name: "the folder of a single node is empty",
    services: REPLICATED,
    usual: { peers: "a" },
    run: (hosts) => hosts.start("a", EMPTY),
    undetectable: "emptyFolders",
  },
  {
    name: "a node on an empty folder meets a late founder",
    services: ALL,
    founders: "ab",
    run: async (hosts) => {
      await hosts.stop();
      await Promise.all([hosts.start("a", EMPTY), hosts.start("c", { initialise: true })]);
      await hosts.use();
      await hosts.start("b");
    },
    cause: anyOf(WIPED, OTHER_CLUSTER),
  },
];

/** The guide says that `initialise: false` prevents these slips, so no client may be misled. */
const withPrevention = ({ undetectable: _, ...slip }: Slip): Slip => ({
  ...slip,
  name: `${slip.name}, with initialise: false`,
  run: (hosts, service) => {
    hosts.defaults = { ...hosts.defaults, initialise: false };
    return slip.run(hosts, service);
  },
  cause: /holds no log.*not mounted/,
});

const REPLACED = /this node was replaced/;

export const folderSlips: readonly Slip[] = [
  ...emptyFolderSlips,
  ...emptyFolderSlips.filter(({ undetectable }) => undetectable).map(withPrevention),
  {
    name: "two nodes swap folders",
    services: ALL,
    run: async (hosts) => {
      await hosts.stop("bc");
      await hosts.start("b", { data: hosts.pathOf("c") });
      await hosts.start("c", { data: hosts.pathOf("b") });
    },
    cause: /holds the log of another node/,
  },
  {
    name: "a member starts on an empty folder with join, and is added without a removal",
    services: ON_RAFT,
    run: async (hosts) => {
      await hosts.start("c", { ...EMPTY, join: true });
      await hosts.tryAddMember("c");
    },
    cause: /already a member, but now runs on another disk/,
    unaffected: "ab",
  },
  {
    name: "a folder is empty, and join is left on",
    services: ON_RAFT,
    run: (hosts) => hosts.start("c", { ...EMPTY, join: true }),
    cause: /still a member, with another disk/,
    unaffected: "ab",
  },
  {
    name: "a node is replaced, and then its real folder returns",
    services: REPLACEABLE,
    run: async (hosts) => {
      await hosts.start("c", { ...EMPTY, replace: true });
      await hosts.use();
      await hosts.start("c");
    },
    cause: REPLACED,
    undetectable: "needlessReplacement",
    // A replacement is final. A store has the only copy of its accounts, which it serves alone.
    undo: (hosts, service) =>
      service === "two-phase-commit"
        ? hosts.start("c")
        : Promise.all([hosts.start("ab"), hosts.start("c", EMPTY)]),
  },
  {
    name: "two nodes are replaced at once, and then their real folders return",
    services: REPLACEABLE,
    run: async (hosts) => {
      await hosts.start("bc", { ...EMPTY, replace: true });
      await hosts.use();
      await hosts.start("bc");
    },
    cause: REPLACED,
    undetectable: "needlessReplacement",
    // Only a knows of the replacements, and the real folders are a majority.
    undo: async (hosts) => {
      await hosts.start("bc");
      await hosts.start("a", { ...EMPTY, replace: true });
    },
  },
];
