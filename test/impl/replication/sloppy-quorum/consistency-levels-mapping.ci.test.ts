// Compares each pair of write and read levels with the spec, on six nodes in two data centres.
//
// Each entry of a conformance table becomes a test:
// - `followed` compares all runs, or `walks` random ones, with the spec. `takes` lists the spec
//   actions that must occur.
// - `mutants` are seeded bugs, which the check named by `foundBy` must detect.
// A request is [node, command].
import { consistencyLevelsMapping } from "../../../../impl/replication/sloppy-quorum/conformance/consistency-levels.mapping.ts";
import { sloppyQuorum } from "../../../../impl/replication/sloppy-quorum/sloppy-quorum.ts";
import {
  type ConsistencyLevels,
  consistencyLevels,
  type Level,
} from "../../../../specs/replication/consistency-levels/consistency-levels.ts";
import { recordedConformance } from "../../kit/recorded-conformance.ts";

const NAMES = { ONE: "one", LOCAL_QUORUM: "local-quorum", QUORUM: "quorum", ALL: "all" } as const;
const LEVELS = Object.keys(NAMES) as Level[];

const createRow = (write: Level, read: Level) => {
  const put = { type: "put", key: "k", value: "new", level: NAMES[write] } as const;
  const get = { type: "get", key: "k", level: NAMES[read] } as const;
  return {
    constants: { write, read, repair: true },
    nodes: 6,
    clients: [
      [
        ["a", put],
        ["b", get],
      ],
      [
        ["d", get],
        ["e", get],
      ],
    ],
    duplicates: 2,
    losses: 1,
    walks: 10,
    takes: ["clientWrites", "replicaStores", "clientIsAcknowledged", "clientReads"],
  } as const;
};

const { receive } = sloppyQuorum;

recordedConformance("consistency-levels", {
  protocol: sloppyQuorum,
  config: { centres: "a=east,b=east,c=east,d=west,e=west,f=west", sloppy: false },
  // Weak levels violate the spec's invariants by design, so only the steps are compared.
  spec: (constants: ConsistencyLevels) => ({
    ...consistencyLevels(constants),
    invariants: {} as never,
  }),
  mapping: consistencyLevelsMapping,
  followed: Object.fromEntries(
    LEVELS.flatMap((write) =>
      LEVELS.map((read) => [`write ${write}, read ${read}`, createRow(write, read)]),
    ),
  ),
  mutants: {
    "a copy in the other data centre counts as local": {
      mistake: {
        receive: {
          // Counts the western nodes d, e and f as the eastern a, b and c.
          Stored: (node, message, from) =>
            receive.Stored(node, { ...message, replica: "abcabc"["abcdef".indexOf(from)] }, from),
        },
      },
      foundBy: "write LOCAL_QUORUM, read ONE",
    },
    "a read does not repair": {
      mistake: {
        receive: {
          Found: (node, message, from) => {
            const operation = node.state.operations[message.id];
            if (operation?.write !== null) return receive.Found(node, message, from);
            if (message.copy.value !== null) operation.copy = message.copy;
            receive.Found(node, { ...message, copy: operation.copy }, from);
          },
        },
      },
      foundBy: "followed",
    },
  },
});
