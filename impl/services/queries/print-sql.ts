// Turns a syntax tree back into SQL. The deparser library drops some parentheses, quotes and
// keywords, which changes what a query means. This module adds them, and parses its own output to
// prove that nothing else was lost.
import { isDeepStrictEqual } from "node:util";
import type * as Pg from "libpg-query";
import { type Node, parseSync } from "libpg-query";
import { Deparser, QuoteUtils } from "pgsql-deparser";
import { QueryError } from "./query-error.ts";

type Context = Parameters<Deparser["SelectStmt"]>[1];

/** Names of the fields that hold positions in the text of a query. */
export const POSITION_FIELD: RegExp = /(^|_)(location|list_start|list_end)$/;

/**
 * Prints a SELECT statement or an expression. Throws unless PostgreSQL's parser reads the text as
 * the same tree.
 */
export const printSql = (node: Node): string => {
  let text: string;
  try {
    text = new Printer(node, { pretty: false }).deparseQuery();
    if (isDeepStrictEqual(normalize(parseBack(text, node)), normalize(node))) return text;
  } catch (cause) {
    throw new QueryError(`${UNSUPPORTED} (${(cause as Error).message}). Write it in another way.`, {
      cause,
    });
  }
  throw new QueryError(`${UNSUPPORTED}. Write it in another way. The sites would get: ${text}`);
};

const UNSUPPORTED = "the query uses syntax that cannot be sent to the sites unchanged";

const parseBack = (text: string, original: Node): Node | undefined => {
  const isStatement = "SelectStmt" in original;
  const { stmts = [] } = parseSync(isStatement ? text : `select where (${text})`);
  const statement = stmts.length === 1 ? stmts[0].stmt : undefined;
  return isStatement || statement === undefined || !("SelectStmt" in statement)
    ? statement
    : statement.SelectStmt.whereClause;
};

/**
 * Removes the differences that have no meaning: positions, empty lists, the spelling of a call, and
 * `(a and b) and c`.
 */
const normalize = (tree: unknown): unknown => {
  if (Array.isArray(tree)) return tree.map(normalize);
  if (typeof tree !== "object" || tree === null) return tree;
  const fields = Object.entries(tree)
    .filter(([name]) => !POSITION_FIELD.test(name) && name !== "funcformat")
    .filter(([, value]) => value !== undefined && !(Array.isArray(value) && value.length === 0))
    .map(([name, value]) => [name, normalize(name === "BoolExpr" ? flatten(value) : value)]);
  return Object.fromEntries(fields);
};

const flatten = ({ boolop, args = [] }: Pg.BoolExpr): Pg.BoolExpr => {
  const isSameOperator = (arg: Pg.BoolExpr) => arg.boolop === boolop && boolop !== "NOT_EXPR";
  return {
    boolop: boolop!,
    args: args.flatMap((arg) =>
      "BoolExpr" in arg && isSameOperator(arg.BoolExpr) ? flatten(arg.BoolExpr).args! : [arg],
    ),
  };
};

/** Kinds of nodes that bind tighter than any operator. */
const ATOMS = new Set([
  "A_Const",
  "ColumnRef",
  "FuncCall",
  "TypeCast",
  "RowExpr",
  "A_ArrayExpr",
  "CoalesceExpr",
  "MinMaxExpr",
]);

/** A node that is printed as this text. */
const verbatim = (text: string): Node => ({ Verbatim: { text } }) as unknown as Node;

const quote = (name: string): string => QuoteUtils.quoteIdentifier(name);

/** Copies a node with the names in these fields quoted. */
const quoteFields = <T extends object>(node: T, ...fields: readonly (keyof T)[]): T => ({
  ...node,
  ...Object.fromEntries(
    fields.filter((field) => node[field]).map((field) => [field, quote(node[field] as string)]),
  ),
});

/** The library calls the method that is named after the kind of a node. */
class Printer extends Deparser {
  Verbatim({ text }: { readonly text: string }): string {
    return text;
  }

  #parenthesize(node: Node): Node {
    return verbatim(`(${this.visit(node)})`);
  }

  /**
   * Every operand that has an operator of its own gets parentheses, so that precedence never
   * matters.
   */
  #operand(node: Node): Node {
    if ("List" in node)
      return { List: { items: (node.List.items ?? []).map((item) => this.#operand(item)) } };
    return ATOMS.has(Object.keys(node)[0]) ? node : this.#parenthesize(node);
  }

  override A_Expr(node: Pg.A_Expr, context: Context): string {
    const operands = { ...node };
    if (node.lexpr) operands.lexpr = this.#operand(node.lexpr);
    if (node.rexpr) operands.rexpr = this.#operand(node.rexpr);
    if (node.kind === "AEXPR_SIMILAR" && node.rexpr && "FuncCall" in node.rexpr) {
      // The parser wraps the pattern and its escape character in a call, which the library unwraps.
      const call = node.rexpr.FuncCall;
      operands.rexpr = {
        FuncCall: { ...call, args: (call.args ?? []).map((arg) => this.#operand(arg)) },
      };
    }
    return super.A_Expr(operands, context);
  }

  override NullTest(node: Pg.NullTest, context: Context): string {
    return super.NullTest({ ...node, arg: this.#operand(node.arg!) }, context);
  }

  override BooleanTest(node: Pg.BooleanTest, context: Context): string {
    return super.BooleanTest({ ...node, arg: this.#operand(node.arg!) }, context);
  }

  override JsonIsPredicate(node: Pg.JsonIsPredicate, context: Context): string {
    return super.JsonIsPredicate({ ...node, expr: this.#operand(node.expr!) }, context);
  }

  override CollateClause(node: Pg.CollateClause, context: Context): string {
    return super.CollateClause({ ...node, arg: this.#parenthesize(node.arg!) }, context);
  }

  override A_Indirection(node: Pg.A_Indirection, context: Context): string {
    return super.A_Indirection({ ...node, arg: this.#parenthesize(node.arg!) }, context);
  }

  override SubLink(node: Pg.SubLink, context: Context): string {
    return super.SubLink(
      node.testexpr ? { ...node, testexpr: this.#operand(node.testexpr) } : node,
      context,
    );
  }

  /** The library's `::` form drops the schema of some types. */
  override TypeCast(node: Pg.TypeCast, context: Context): string {
    return `CAST(${this.visit(node.arg!)} AS ${this.TypeName(node.typeName!, context)})`;
  }

  /**
   * Special forms, such as `AT TIME ZONE` and `TRIM(… FROM …)`, are printed as the plain calls that
   * they stand for.
   */
  override FuncCall(node: Pg.FuncCall, context: Context): string {
    if (node.funcformat !== "COERCE_SQL_SYNTAX") return super.FuncCall(node, context);
    const print = (nodes: readonly Node[] = []) => nodes.map((each) => this.visit(each));
    return `${print(node.funcname).join(".")}(${print(node.args).join(", ")})`;
  }

  override formatOverClause(over: Pg.WindowDef, context: Context): string {
    return super.formatOverClause(quoteFields(over, "name", "refname"), context);
  }

  override WindowDef(node: Pg.WindowDef, context: Context): string {
    return super.WindowDef(quoteFields(node, "name", "refname"), context);
  }

  override CommonTableExpr(node: Pg.CommonTableExpr, context: Context): string {
    return super.CommonTableExpr(quoteFields(node, "ctename"), context);
  }

  override JoinExpr(node: Pg.JoinExpr, context: Context): string {
    const join = { ...node };
    if (node.alias) join.alias = quoteFields(node.alias, "aliasname");
    if (node.join_using_alias)
      join.join_using_alias = quoteFields(node.join_using_alias, "aliasname");
    return super.JoinExpr(join, context);
  }

  /** The library omits the `DISTINCT` of `GROUP BY DISTINCT`, and `WITH TIES`. */
  override SelectStmt(node: Pg.SelectStmt, context: Context): string {
    const select = { ...node };
    if (node.groupDistinct && node.groupClause) {
      const [first, ...others] = node.groupClause;
      select.groupClause = [verbatim(`DISTINCT ${this.visit(first)}`), ...others];
    }
    if (node.limitOption !== "LIMIT_OPTION_WITH_TIES") return super.SelectStmt(select, context);
    const { limitCount, ...unlimited } = select;
    return `${super.SelectStmt(unlimited, context)} FETCH FIRST (${this.visit(limitCount!)}) ROWS WITH TIES`;
  }
}
