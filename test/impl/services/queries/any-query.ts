// Generated queries over one table. Every operand is in parentheses, so the shape of the tree does not follow from precedence.
import fc from "fast-check";

type Text = fc.Arbitrary<string>;

/** A template whose holes are generated. */
const sql = (parts: TemplateStringsArray, ...holes: Text[]): Text =>
  fc.tuple(...holes).map((values) => String.raw(parts, ...values));
const oneOf = (...texts: string[]): Text => fc.constantFrom(...texts);

/** No expression can fail, because PostgreSQL does not promise on which rows it evaluates one. */
const { integer, boolean, text } = fc.letrec<Record<"integer" | "boolean" | "text", string>>(
  (tie) => {
    const [n, b, s] = (["integer", "boolean", "text"] as const).map((type) => sql`(${tie(type)})`);
    const depth = { maxDepth: 3, depthIdentifier: "expression", depthSize: "large" } as const;
    const not = oneOf("", "not");
    const compare = oneOf("=", "<>", "<", ">=", "is distinct from", "is not distinct from");
    return {
      integer: fc.oneof(
        depth,
        oneOf("id", "n", "t.n", '"order"', "0", "2", "-3", "null::int"),
        sql`${n} ${oneOf("+", "-", "*", "&", "|", "#")} ${n}`,
        sql`${n} ${oneOf("/", "%")} nullif(${n}, 0)`,
        sql`${oneOf("-", "~", "@")} ${n}`,
        sql`${b}::int`,
        sql`case when ${b} then ${n} else ${n} end`,
        sql`${oneOf("coalesce", "greatest", "nullif")}(${n}, ${n})`,
        sql`(array[${n}, ${n}])[${n}]`,
        sql`position(${s} in ${s})`,
        sql`extract(day from (date '2024-03-04' + ${n} % 9)::timestamp at time zone 'UTC')::int`,
      ),
      boolean: fc.oneof(
        depth,
        oneOf("a", "b", "t.a", "true", "null::boolean"),
        { weight: 3, arbitrary: sql`${b} ${oneOf("and", "or")} ${b}` },
        sql`not ${b}`,
        { weight: 2, arbitrary: sql`${b} is ${not} ${oneOf("null", "true", "false", "unknown")}` },
        sql`${n} is ${not} null`,
        ...[n, b, s].map((value) => sql`${value} ${compare} ${value}`),
        ...[n, b].map(
          (value) => sql`${value} ${not} between ${oneOf("", "symmetric")} ${value} and ${value}`,
        ),
        ...[n, b].map((value) => sql`${value} ${not} in (${value}, ${value})`),
        sql`${b} = ${oneOf("any", "all")} (array[${b}, ${b}])`,
        sql`${b} ${oneOf("in", "not in", "<> all", "< any")} (select u.a from t as u where u.id < 3)`,
        sql`${s} ${not} ${oneOf("like", "ilike", "similar to")} ${s} escape ''`,
        sql`(${n}, ${b}) < (${n}, ${b})`,
        sql`${s} is ${not} normalized`,
      ),
      text: fc.oneof(
        depth,
        oneOf("s", '"user"', "'a%'::text", "'it''s'::text"),
        sql`${s} || ${fc.oneof(s, n, b)}`,
        sql`${fc.oneof(n, b)}::text`,
        sql`${s} collate "C"`,
        sql`trim(${oneOf("leading", "both")} ${s} from ${s})`,
        sql`substring(${s} from ${n} for 2)`,
      ),
    };
  },
);

export const anyExpression: Text = fc.oneof(boolean, integer, text);

const aggregate = fc.oneof(
  sql`${oneOf("sum", "min", "count", "avg")}(${oneOf("", "distinct")} ${integer})`,
  sql`count(*) filter (where ${boolean})`,
  sql`bool_or(${boolean})`,
  sql`array_agg(id order by ${oneOf("n", "a desc")}, id)`,
);
const window = sql`${oneOf("row_number()", "sum(n)", "lag(id)")} over (partition by (${boolean}) and true order by ${oneOf("n", "s desc")}, id)`;
const grouping = oneOf(
  "n, a",
  "rollup (n), rollup (n, a)",
  "cube (n, a), n",
  "grouping sets ((n, a), (), (n, a))",
);

/** Aliases often hide a column of the table. The order of the rows is not determined. */
export const anyQuery: Text = fc.oneof(
  sql`select id, ${anyExpression} from t where ${boolean}`,
  sql`select id from t where (${boolean}) and (${boolean})`,
  sql`select ${anyExpression} as x, ${aggregate} from t where ${boolean} group by ${oneOf("1", "x")}`,
  sql`select ${aggregate}, ${aggregate} from t where ${boolean}`,
  sql`select n, a, ${aggregate} from t group by ${oneOf("", "distinct")} ${grouping}`,
  sql`select id, ${integer} as n, ${window} from t where ${boolean}`,
  sql`select distinct on (n) ${integer} as n, id from t order by n, id`,
  sql`select id, ${integer} as n from t order by n ${oneOf("", "desc")} fetch first 2 rows with ties`,
  sql`select id, other from t ${oneOf("", "left", "full")} join v on other = n where ${boolean}`,
);
