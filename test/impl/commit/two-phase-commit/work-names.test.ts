import { expect, test } from "vitest";
import type { Participant } from "../../../../impl/commit/two-phase-commit/state.ts";
import {
  createWorkHistory,
  notePrepared,
} from "../../../../impl/commit/two-phase-commit/work-history.ts";
import { WorkNames } from "../../../../impl/commit/two-phase-commit/work-names.ts";

const [FIRST_TILL, OTHER_TILL, NEW_TILL] = [..."123"].map((digit) => digit.repeat(32));

const createNames = (logDigit: string, { till = FIRST_TILL, runs = "1", ...others } = {}) => {
  const names = new WorkNames({ cluster: "shops", coordinator: "till", store: "shop", ...others });
  names.setLog({
    incarnation: logDigit.repeat(32),
    runs: [...runs].map((digit) => digit.repeat(8)),
    findCoordinator: () => ({ incarnation: till, isReplacement: till === NEW_TILL }),
  });
  return names;
};
const createStore = (fields: object = {}) =>
  ({ transactions: {}, work: createWorkHistory(), ...fields }) as Participant;
const replacement = createStore({ since: { start: 1, number: 5 } });

test("a store takes the work of another log with its names only if it replaces that log", () => {
  const [own, lost] = [createNames("a"), createNames("b")];
  const strangers: object[] = [
    { cluster: "other" },
    { coordinator: "other" },
    { store: "other" },
    { till: OTHER_TILL },
  ];
  const listed = [
    ...strangers.map((others) => createNames("c", others).format("1.1")),
    lost.format("1.2"),
    lost.format("1.5"),
    own.format("1.6"),
  ];
  expect([...own.sort(createStore(), listed).own.keys()]).toEqual(["1.6"]);
  const sorted = own.sort(replacement, listed);
  expect([[...sorted.own.keys()], sorted.doubtful.size]).toEqual([["1.2", "1.6"], 0]);
});

test("a replacement doubts work without ids, and that from before its coordinator's replacement", () => {
  const listed = ["1.1", createNames("b").format("1.2")];
  const { own, doubtful } = createNames("a", { till: NEW_TILL }).sort(replacement, listed);
  expect([own.size, [...doubtful.keys()]]).toEqual([0, listed]);
});

test("a store takes the work of its earlier runs, and doubts that of a copy's run", () => {
  const listed = [createNames("a").format("1.1"), createNames("a", { runs: "13" }).format("1.2")];
  const { own, doubtful } = createNames("a", { runs: "12" }).sort(createStore(), listed);
  expect([[...own.keys()], [...doubtful]]).toEqual([["1.1"], [[listed[1], "unknownRun"]]]);
});

test("a name without an id is a store's own only from the time when its log had such names", () => {
  const store = createStore();
  const select = () => [...createNames("a").sort(store, ["1.2", "1.9", "2024.11"]).own.keys()];
  const prepared = {
    type: "prepared",
    low: { start: 1, number: 1 },
    redo: [],
    writers: [],
  } as const;
  expect(select()).toEqual([]);
  notePrepared(store, { ...prepared, tx: { start: 1, number: 1 } });
  expect(select()).toContain("1.2");
  notePrepared(store, { ...prepared, tx: { start: 1, number: 3 }, hasLogId: true });
  expect(select()).toEqual(["1.2"]);
});
