// A parser of the expressions that predicates are made of. What it does not know becomes opaque, never an exception.

interface Span {
  readonly start: number;
  readonly end: number;
}
export type Expression = Span &
  (
    | { readonly kind: "literal"; readonly value: unknown }
    | { readonly kind: "name"; readonly name: string }
    | { readonly kind: "member"; readonly of: Expression; readonly name: string }
    | { readonly kind: "index"; readonly of: Expression; readonly at: Expression }
    | { readonly kind: "call"; readonly callee: Expression; readonly args: readonly Expression[] }
    | { readonly kind: "not"; readonly of: Expression }
    | {
        readonly kind: "binary";
        readonly operator: string;
        readonly left: Expression;
        readonly right: Expression;
      }
    | { readonly kind: "opaque" }
  );

/** A function as its text has it: its parameters, where they are plain names, and the expression that it returns. */
export interface ParsedFunction {
  readonly text: string;
  readonly parameters: readonly (string | undefined)[];
  readonly body: Expression;
}

const TOKEN =
  /\s*(?:(\d[\w.]*)|("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`(?:[^`\\$]|\\.)*`)|([A-Za-z_$][\w$]*)|(=>|===|!==|==|!=|<=|>=|&&|\|\||\?\?|\?\.|\.\.\.|[^\s\w]))/y;
const PRECEDENCE: Readonly<Record<string, number>> = {
  "??": 1,
  "||": 2,
  "&&": 3,
  "==": 4,
  "!=": 4,
  "===": 4,
  "!==": 4,
  "<": 5,
  ">": 5,
  "<=": 5,
  ">=": 5,
  "+": 6,
  "-": 6,
  "*": 7,
  "/": 7,
  "%": 7,
};
const KEYWORD_VALUES: Readonly<Record<string, unknown>> = {
  true: true,
  false: false,
  null: null,
  undefined,
};

interface Token extends Span {
  readonly text: string;
  readonly type: "number" | "string" | "name" | "sign";
}

export const parseFunction = (text: string): ParsedFunction | undefined => {
  const head = /^\s*(?:\(([^()]*)\)|([A-Za-z_$][\w$]*))\s*=>\s*(?!\{)/.exec(text);
  if (head === null) return undefined;
  const tokens = tokenize(text, head[0].length);
  if (tokens === undefined) return undefined;
  const parser = new Parser(tokens);
  const body = parser.parseExpression(0);
  // A part of destructuring is no name, and is not known.
  const parameters = (head[1] ?? head[2])
    .split(",")
    .map((name) => (/^\s*[\w$]+\s*$/.test(name) ? name.trim() : undefined));
  return parser.isDone ? { text, parameters, body } : undefined;
};

const tokenize = (text: string, from: number): Token[] | undefined => {
  const tokens: Token[] = [];
  TOKEN.lastIndex = from;
  while (text.slice(TOKEN.lastIndex).trim() !== "") {
    const found = TOKEN.exec(text);
    if (found === null) return undefined;
    const [whole, number, string, name] = found;
    const end = TOKEN.lastIndex;
    const type = number ? "number" : string ? "string" : name ? "name" : "sign";
    tokens.push({ text: whole.trim(), type, start: end - whole.trim().length, end });
  }
  return tokens;
};

class Parser {
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  get isDone(): boolean {
    return this.#at === this.#tokens.length;
  }

  parseExpression(binding: number): Expression {
    let left = this.#operand();
    for (;;) {
      const operator = this.#tokens[this.#at]?.text;
      const binds = PRECEDENCE[operator] ?? 0;
      if (binds <= binding) return left;
      this.#at++;
      const right = this.parseExpression(binds);
      left = { kind: "binary", operator, left, right, start: left.start, end: right.end };
    }
  }

  #operand(): Expression {
    const token = this.#tokens[this.#at];
    if (token === undefined) return { kind: "opaque", start: 0, end: 0 };
    const { start } = token;
    if (this.#isFunction()) return this.#skipped(start);
    this.#at++;
    if (token.text === "!") {
      const of = this.#operand();
      return { kind: "not", of, start, end: of.end };
    }
    if (token.text === "(") {
      const inner = this.parseExpression(0);
      const end = this.#tokens[this.#at]?.end ?? inner.end;
      this.#at++;
      return this.#followed({ ...inner, start, end });
    }
    if (token.type === "number")
      return {
        kind: "literal",
        value: Number(token.text.replaceAll("_", "")),
        start,
        end: token.end,
      };
    if (token.type === "string")
      return this.#followed({
        kind: "literal",
        value: unquote(token.text),
        start,
        end: token.end,
      });
    if (token.type === "sign") {
      this.#at--;
      return this.#skipped(start);
    }
    if (Object.hasOwn(KEYWORD_VALUES, token.text))
      return { kind: "literal", value: KEYWORD_VALUES[token.text], start, end: token.end };
    return this.#followed({ kind: "name", name: token.text, start, end: token.end });
  }

  /** What stands behind an operand: members, indices and calls. */
  #followed(first: Expression): Expression {
    let of = first;
    for (;;) {
      const next = this.#tokens[this.#at]?.text;
      const { start } = of;
      if (next === "." || next === "?.") {
        const name = this.#tokens[this.#at + 1];
        this.#at += 2;
        of = { kind: "member", of, name: name?.text ?? "", start, end: name?.end ?? of.end };
      } else if (next === "[") {
        this.#at++;
        const at = this.parseExpression(0);
        of = { kind: "index", of, at, start, end: this.#tokens[this.#at]?.end ?? at.end };
        this.#at++;
      } else if (next === "(") {
        this.#at++;
        const args: Expression[] = [];
        while (!this.isDone && this.#tokens[this.#at].text !== ")") {
          args.push(this.parseExpression(0));
          if (this.#tokens[this.#at]?.text === ",") this.#at++;
          else break;
        }
        of = { kind: "call", callee: of, args, start, end: this.#tokens[this.#at]?.end ?? of.end };
        this.#at++;
      } else return of;
    }
  }

  #isFunction(): boolean {
    const [first, second] = [this.#tokens[this.#at], this.#tokens[this.#at + 1]];
    if (first.type === "name") return second?.text === "=>";
    if (first.text !== "(") return false;
    let depth = 0;
    for (let i = this.#at; i < this.#tokens.length; i++) {
      if (this.#tokens[i].text === "(") depth++;
      if (this.#tokens[i].text === ")" && --depth === 0) return this.#tokens[i + 1]?.text === "=>";
    }
    return false;
  }

  /** Up to the comma or bracket that ends it. */
  #skipped(start: number): Expression {
    let depth = 0;
    let end = start;
    for (; !this.isDone; this.#at++) {
      const { text, end: here } = this.#tokens[this.#at];
      if (depth === 0 && /^[,)\]}]$/.test(text)) break;
      if (/^[([{]$/.test(text)) depth++;
      if (/^[)\]}]$/.test(text)) depth--;
      end = here;
    }
    return { kind: "opaque", start, end };
  }
}

const unquote = (text: string): string =>
  text
    .slice(1, -1)
    .replace(/\\x([0-9a-f]{2})|\\u([0-9a-f]{4})|\\(.)/gi, (_, byte, unit, letter) =>
      letter === undefined ? String.fromCharCode(Number.parseInt(byte ?? unit, 16)) : letter,
    );
