// What every page is made of: nodes, and values in the notation of the command line. Whatever comes from the data reaches the
// page as text nodes and attributes, never as markup.
// biome-ignore lint/correctness/noUnusedVariables: the scripts that follow in the same page use it.
const parts = (() => {
  // Nodes

  const fill = (node, attributes, children) => {
    for (const [name, value] of Object.entries(attributes ?? {})) {
      if (typeof value === "function") node.addEventListener(name, value);
      else if (value !== undefined && value !== false)
        node.setAttribute(name, value === true ? "" : value);
    }
    node.append(...children.flat(9).filter((child) => child !== undefined && child !== false));
    return node;
  };
  const el = (name, attributes, ...children) =>
    fill(document.createElement(name), attributes, children);
  const svg = (name, attributes, ...children) =>
    fill(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children);
  const code = (text) => el("code", {}, text);

  // Values, in the notation of the command line

  const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);
  const same = (one, other) => one === other || JSON.stringify(one) === JSON.stringify(other);
  /** Text that runs from right to left, or turns others round, is kept from doing so to what stands beside it. */
  const isolated = (text) =>
    /[\u0590-\u08ff\u200e\u200f\u202a-\u202e\u2066-\u2069\ufb1d-\ufefc]/.test(text)
      ? `\u2068${text}\u2069`
      : text;
  const given = (fields) => Object.entries(fields).map(([name, value]) => `${name}=${show(value)}`);
  const show = (value, shape) => {
    if (Array.isArray(value)) {
      const inner = value.map((each) => show(each, shape?.of)).join(", ");
      return shape?.kind === "set" || shape?.kind === "network" ? `{${inner}}` : `[${inner}]`;
    }
    if (!isObject(value)) return isolated(String(value));
    if (typeof value.type === "string" && shape?.kind !== "record") return messageText(value);
    const all = Object.values(value);
    if (shape?.kind === "map" && all.length > 1 && all.every((each) => same(each, all[0])))
      return `each ${show(all[0], shape.of)}`;
    const inside = (name) => (shape?.kind === "map" ? shape.of : shape?.fields?.[name]);
    return `{${Object.entries(value)
      .map(([name, each]) => `${name}: ${show(each, inside(name))}`)
      .join(", ")}}`;
  };
  const messageText = ({ type, from, to, ...rest }) => {
    const ends =
      from !== undefined && to !== undefined
        ? [`${show(from)} → ${show(to)}`]
        : given({ ...(from !== undefined && { from }), ...(to !== undefined && { to }) });
    const inner = [...ends, ...given(rest)].join(", ");
    return inner === "" ? type : `${type}(${inner})`;
  };
  /** With `short`, of a message its type alone, since the rest stands beside. */
  const callText = ({ action, args }, short = false) => {
    const inner = Object.entries(args).map(([name, value]) => [
      name,
      short && isObject(value) && typeof value.type === "string" ? value.type : show(value),
    ]);
    return `${action}(${inner.length === 1 ? inner[0][1] : inner.map(([name, text]) => `${name}=${text}`).join(", ")})`;
  };
  const typeOf = (message) =>
    isObject(message.value) ? String(message.value.type ?? "message") : show(message.value);
  const fieldsOf = (message) =>
    isObject(message.value)
      ? Object.entries(message.value).filter(([name]) => !["type", "from", "to"].includes(name))
      : [];

  const put = (value, [name, ...rest], now) =>
    name === undefined ? now : { ...value, [name]: put(value[name], rest, now) };
  /** What differs, down to single fields: [path, old, new, shape]. */
  const changes = (path, before, after, shape) => {
    if (same(before, after)) return [];
    const isMap = shape?.kind === "map";
    if (
      isObject(before) &&
      isObject(after) &&
      (isMap || shape?.kind === "record" || shape?.kind === "ghost")
    )
      return Object.keys(after).flatMap((name) =>
        changes(
          isMap ? `${path}[${name}]` : `${path}.${name}`,
          before[name],
          after[name],
          isMap ? shape.of : shape.fields?.[name],
        ),
      );
    return [[path, before, after, shape]];
  };
  const without = (values, others) => {
    const left = others.map((each) => JSON.stringify(each));
    return values.filter((value) => {
      const found = left.indexOf(JSON.stringify(value));
      if (found >= 0) left.splice(found, 1);
      return found < 0;
    });
  };

  const cell = (value, old, shape) =>
    el("td", {}, same(value, old) ? show(value, shape) : el("mark", {}, show(value, shape)));
  const titled = (name, ...rows) =>
    el("div", { class: "scroll" }, el("table", {}, el("caption", {}, name), ...rows));
  /** Maps of records are tables, a process a column, so that processes can be compared. */
  const stateTable = (name, state, before, shape) => {
    const [value, old] = [state[name], before[name]];
    const isMap = shape?.kind === "map" && shape.of?.kind === "record";
    if (isMap) {
      const keys = Object.keys(value);
      return titled(
        name,
        el(
          "tr",
          {},
          el("td", {}),
          keys.map((key) => el("th", { scope: "col" }, key)),
        ),
        Object.keys(value[keys[0]] ?? {}).map((field) =>
          el(
            "tr",
            {},
            el("th", { scope: "row" }, field),
            keys.map((key) => cell(value[key][field], old[key][field], shape.of.fields?.[field])),
          ),
        ),
      );
    }
    const isParts = isObject(value) && (shape?.kind === "record" || shape?.kind === "ghost");
    return titled(
      name,
      isParts
        ? Object.keys(value).map((field) =>
            el(
              "tr",
              {},
              el("th", { scope: "row" }, field),
              cell(value[field], old[field], shape.fields?.[field]),
            ),
          )
        : Array.isArray(value) && value.length > 0
          ? value.map((each) =>
              el(
                "tr",
                {},
                el(
                  "td",
                  {},
                  without([each], old).length > 0 ? el("mark", {}, show(each)) : show(each),
                ),
              ),
            )
          : el("tr", {}, cell(value, old, shape)),
    );
  };

  return {
    el,
    svg,
    code,
    isObject,
    same,
    show,
    messageText,
    callText,
    typeOf,
    fieldsOf,
    put,
    changes,
    without,
    stateTable,
  };
})();
