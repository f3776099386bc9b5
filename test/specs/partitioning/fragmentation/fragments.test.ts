// A table can be split into fragments by rows (horizontally) or by columns (vertically). Three laws
// must hold: nothing is missing, nothing but the key is stored twice, and the fragments combine to
// the original table.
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
} from "../../../../specs/partitioning/fragmentation/fragments.ts";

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
const checkLaws = (relation: Rows, fragments: readonly Rows[]) => ({
  complete: isComplete(relation, fragments, "id"),
  disjoint: isDisjoint(relation, fragments, "id"),
  reconstructed: isReconstructed(relation, fragments, "id"),
});
const ALL_HOLD = { complete: true, disjoint: true, reconstructed: true };

const departmentsIn = (city: string) =>
  fragmentOf(departments, "id", { where: (row) => row.city === city });
const employeesIn = (city: string) =>
  fragmentOf(employees, "id", { where: belongsTo(departmentsIn(city), "id", "department") });
const pay = fragmentOf(employees, "id", { columns: ["salary"] });
const withoutPay = { columns: ["name", "department"] };
const names = (rows: Rows) => rows.map(({ name }) => name);

describe("a fragmentation is complete, disjoint and reconstructible", () => {
  test("horizontal: departments by city", () => {
    expect(CITIES.map((city) => names(departmentsIn(city)))).toEqual([
      ["Sales", "Accounts"],
      ["Research"],
      ["Support"],
    ]);
    expect(checkLaws(departments, CITIES.map(departmentsIn))).toEqual(ALL_HOLD);
  });

  test("derived horizontal: employees by their department's city", () => {
    expect(CITIES.map((city) => names(employeesIn(city)))).toEqual([
      ["Ann", "Dora"],
      ["Ben", "Emil"],
      ["Chie"],
    ]);
    expect(checkLaws(employees, CITIES.map(employeesIn))).toEqual(ALL_HOLD);
  });

  test("vertical: salaries apart from the other columns", () => {
    expect(pay[0]).toEqual({ id: 10, salary: 900 });
    expect(checkLaws(employees, [pay, fragmentOf(employees, "id", withoutPay)])).toEqual(ALL_HOLD);
  });

  test("hybrid: salaries apart, and the other columns by city", () => {
    const rest = CITIES.map((city) => fragmentOf(employeesIn(city), "id", withoutPay));
    expect(checkLaws(employees, [pay, ...rest])).toEqual(ALL_HOLD);
    expect(reconstruct([pay, ...rest], "id")).toHaveLength(5);
  });
});

describe("a faulty fragmentation violates", () => {
  test("completeness if a row belongs to no fragment", () => {
    const planned: Row = { id: 15, name: "Finn", salary: 600, department: 5 };
    const lost = { complete: false, disjoint: true, reconstructed: false };
    expect(checkLaws([...employees, planned], CITIES.map(employeesIn))).toEqual(lost);
  });

  test("disjointness if fragments overlap", () => {
    const low = fragmentOf(employees, "id", { where: ({ salary }) => Number(salary) <= 800 });
    const high = fragmentOf(employees, "id", { where: ({ salary }) => Number(salary) >= 800 });
    expect(checkLaws(employees, [low, high])).toEqual({ ...ALL_HOLD, disjoint: false });
  });

  test("reconstruction if a fragment keeps a deleted row", () => {
    expect(checkLaws(employees.slice(1), CITIES.map(employeesIn))).toEqual({
      ...ALL_HOLD,
      reconstructed: false,
    });
  });
});
