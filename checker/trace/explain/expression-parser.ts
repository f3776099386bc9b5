// Parses the subset of JavaScript expressions that predicates usually consist of. Unsupported
// syntax becomes an `opaque` node, and never an exception.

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

/** An arrow function with an expression as its body. */
export interface ParsedFunction {
  readonly text: string;
  /** A parameter that is not a plain name is undefined. */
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
  // Destructured parameters have no name that could be looked up.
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

/** A precedence-climbing parser. */
class Parser {
  readonly #tokens: readonly Token[];
  #position = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  get isDone(): boolean {
    return this.#position === this.#tokens.length;
  }

  parseExpression(minPrecedence: number): Expression {
    let left = this.#parseOperand();
    for (;;) {
      const operator = this.#tokens[this.#position]?.text;
      const precedence = PRECEDENCE[operator] ?? 0;
      if (precedence <= minPrecedence) return left;
      this.#position++;
      const right = this.parseExpression(precedence);
      left = { kind: "binary", operator, left, right, start: left.start, end: right.end };
    }
  }

  #parseOperand(): Expression {
    const token = this.#tokens[this.#position];
    if (token === undefined) return { kind: "opaque", start: 0, end: 0 };
    const { start } = token;
    if (this.#isFunction()) return this.#skipOpaque(start);
    this.#position++;
    if (token.text === "!") {
      const of = this.#parseOperand();
      return { kind: "not", of, start, end: of.end };
    }
    if (token.text === "(") {
      const inner = this.parseExpression(0);
      const end = this.#tokens[this.#position]?.end ?? inner.end;
      this.#position++;
      return this.#parsePostfix({ ...inner, start, end });
    }
    if (token.type === "number")
      return {
        kind: "literal",
        value: Number(token.text.replaceAll("_", "")),
        start,
        end: token.end,
      };
    if (token.type === "string")
      return this.#parsePostfix({
        kind: "literal",
        value: unquote(token.text),
        start,
        end: token.end,
      });
    if (token.type === "sign") {
      this.#position--;
      return this.#skipOpaque(start);
    }
    if (Object.hasOwn(KEYWORD_VALUES, token.text))
      return { kind: "literal", value: KEYWORD_VALUES[token.text], start, end: token.end };
    return this.#parsePostfix({ kind: "name", name: token.text, start, end: token.end });
  }

  /** Parses the member accesses, indices and calls after an operand. */
  #parsePostfix(first: Expression): Expression {
    let of = first;
    for (;;) {
      const next = this.#tokens[this.#position]?.text;
      const { start } = of;
      if (next === "." || next === "?.") {
        const name = this.#tokens[this.#position + 1];
        this.#position += 2;
        of = { kind: "member", of, name: name?.text ?? "", start, end: name?.end ?? of.end };
      } else if (next === "[") {
        this.#position++;
        const at = this.parseExpression(0);
        of = { kind: "index", of, at, start, end: this.#tokens[this.#position]?.end ?? at.end };
        this.#position++;
      } else if (next === "(") {
        this.#position++;
        const args: Expression[] = [];
        while (!this.isDone && this.#tokens[this.#position].text !== ")") {
          args.push(this.parseExpression(0));
          if (this.#tokens[this.#position]?.text === ",") this.#position++;
          else break;
        }
        of = {
          kind: "call",
          callee: of,
          args,
          start,
          end: this.#tokens[this.#position]?.end ?? of.end,
        };
        this.#position++;
      } else return of;
    }
  }

  #isFunction(): boolean {
    const [first, second] = [this.#tokens[this.#position], this.#tokens[this.#position + 1]];
    if (first.type === "name") return second?.text === "=>";
    if (first.text !== "(") return false;
    let depth = 0;
    for (let i = this.#position; i < this.#tokens.length; i++) {
      if (this.#tokens[i].text === "(") depth++;
      if (this.#tokens[i].text === ")" && --depth === 0) return this.#tokens[i + 1]?.text === "=>";
    }
    return false;
  }

  /** Skips to the comma or bracket that ends the expression. */
  #skipOpaque(start: number): Expression {
    let depth = 0;
    let end = start;
    for (; !this.isDone; this.#position++) {
      const { text, end: tokenEnd } = this.#tokens[this.#position];
      if (depth === 0 && /^[,)\]}]$/.test(text)) break;
      if (/^[([{]$/.test(text)) depth++;
      if (/^[)\]}]$/.test(text)) depth--;
      end = tokenEnd;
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
