import { describe, expect, test } from "vitest";
import {
  belongsTo,
  fragmentOf,
  isComplete,
  isDisjoint,
  isReconstructed,
  type Row,
  type Rows,
  reconstruct,
} from "../../../specs/partitioning/fragments.ts";

const CITIES = ["New York", "London", "Tokyo"];
const departments: Rows = [
  { id: 1, name: "Sales", city: "New York" },
  { id: 2, name: "Research", city: "London" },
  { id: 3, name: "Support", city: "Tokyo" },
  { id: 4, name: "Accounts", city: "New York" },
];
const employees: Rows = [
  { id: 10, name: "Ann", salary: 900, department: 1 },
  { id: 11, name: "Ben", salary: 800, department: 2 },
  { id: 12, name: "Chie", salary: 950, department: 3 },
  { id: 13, name: "Dora", salary: 700, department: 4 },
  { id: 14, name: "Emil", salary: 650, department: 2 },
];

/** Which of the three laws hold. */
const laws = (relation: Rows, fragments: readonly Rows[]) => ({
  complete: isComplete(relation, fragments, "id"),
  disjoint: isDisjoint(relation, fragments, "id"),
  reconstructed: isReconstructed(relation, fragments, "id"),
});
const ALL = { complete: true, disjoint: true, reconstructed: true };

const departmentsIn = (city: string) =>
  fragmentOf(departments, "id", { where: (row) => row.city === city });
const employeesIn = (city: string) =>
  fragmentOf(employees, "id", { where: belongsTo(departmentsIn(city), "id", "department") });
const pay = fragmentOf(employees, "id", { columns: ["salary"] });
const withoutPay = { columns: ["name", "department"] };
const names = (rows: Rows) => rows.map(({ name }) => name);

describe("employees and departments over New York, London and Tokyo", () => {
  test("departments by their city: horizontal", () => {
    expect(CITIES.map((city) => names(departmentsIn(city)))).toEqual([
      ["Sales", "Accounts"],
      ["Research"],
      ["Support"],
    ]);
    expect(laws(departments, CITIES.map(departmentsIn))).toEqual(ALL);
  });

  test("employees where their department is: derived horizontal", () => {
    expect(CITIES.map((city) => names(employeesIn(city)))).toEqual([
      ["Ann", "Dora"],
      ["Ben", "Emil"],
      ["Chie"],
    ]);
    expect(laws(employees, CITIES.map(employeesIn))).toEqual(ALL);
  });

  test("what they earn apart from the rest: vertical", () => {
    expect(pay[0]).toEqual({ id: 10, salary: 900 });
    expect(laws(employees, [pay, fragmentOf(employees, "id", withoutPay)])).toEqual(ALL);
  });

  test("what they earn in New York, the rest where they work: hybrid", () => {
    const rest = CITIES.map((city) => fragmentOf(employeesIn(city), "id", withoutPay));
    expect(laws(employees, [pay, ...rest])).toEqual(ALL);
    expect(reconstruct([pay, ...rest], "id")).toHaveLength(5);
  });
});

describe("each law is lost by a mistake of its own", () => {
  test("completeness: nobody has thought of the department that is to be opened", () => {
    const planned: Row = { id: 15, name: "Finn", salary: 600, department: 5 };
    const lost = { complete: false, disjoint: true, reconstructed: false };
    expect(laws([...employees, planned], CITIES.map(employeesIn))).toEqual(lost);
  });

  test("disjointness: fragments that overlap", () => {
    const low = fragmentOf(employees, "id", { where: ({ salary }) => Number(salary) <= 800 });
    const high = fragmentOf(employees, "id", { where: ({ salary }) => Number(salary) >= 800 });
    expect(laws(employees, [low, high])).toEqual({ ...ALL, disjoint: false });
  });

  test("reconstruction: a row that was deleted in the relation, and not in its fragment", () => {
    expect(laws(employees.slice(1), CITIES.map(employeesIn))).toEqual({
      ...ALL,
      reconstructed: false,
    });
  });
});
