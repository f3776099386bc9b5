import { expect, test } from "vitest";
import type { Participant } from "../../../../impl/commit/two-phase-commit/state.ts";
import {
  createWorkHistory,
  notePrepared,
} from "../../../../impl/commit/two-phase-commit/work-history.ts";
import { WorkNames } from "../../../../impl/commit/two-phase-commit/work-names.ts";

const createNames = (logDigit: string, others: object = {}): WorkNames => {
  const names = new WorkNames({ cluster: "shops", coordinator: "till", store: "shop", ...others });
  names.setLog(logDigit.repeat(32));
  return names;
};
const createStore = (fields: object = {}) =>
  ({ transactions: {}, work: createWorkHistory(), ...fields }) as Participant;

test("a store takes the work of another log with its names only if it replaces that log", () => {
  const [own, lost] = [createNames("a"), createNames("b")];
  const strangers = [{ cluster: "other" }, { coordinator: "other" }, { store: "other" }];
  const listed = [
    ...strangers.map((others) => createNames("c", others).format("1.1")),
    lost.format("1.2"),
    lost.format("1.5"),
    own.format("1.6"),
  ];
  expect([...own.selectOwn(createStore(), listed).keys()]).toEqual(["1.6"]);
  const replacement = createStore({ since: { start: 1, number: 5 } });
  expect([...own.selectOwn(replacement, listed).keys()]).toEqual(["1.2", "1.6"]);
});

test("a name without an id is a store's own only from the time when its log had such names", () => {
  const store = createStore();
  const select = () => [...createNames("a").selectOwn(store, ["1.2", "1.9", "2024.11"]).keys()];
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
