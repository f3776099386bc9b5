// All states of a small instance: numbered, from top to bottom, with a line for each step.
// biome-ignore lint/correctness/noUnusedVariables: the script of the results uses it.
const stateGraph = ({ graph, shapes, target }, detail) => {
  const { el, svg, stateTable } = parts;
  const { states, places, lines, width, height } = graph;
  /** The shortest way to a state, which each state knows the last part of. */
  const wayTo = (at) =>
    states[at].before === undefined ? [at] : [...wayTo(states[at].before), at];
  const curve = (points) => {
    const [[x, y], ...rest] = points;
    const middle = ([x1, y1], [x2, y2]) => `${(x1 + x2) / 2} ${(y1 + y2) / 2}`;
    const bends = rest
      .slice(0, -1)
      .map((point, i) => `Q${point.join(" ")} ${middle(point, rest[i + 1])}`);
    return `M${x} ${y}${bends.join("")}L${rest.at(-1).join(" ")}`;
  };
  const drawnLines = lines.map(({ points }) => svg("path", { class: "way", d: curve(points) }));
  const nodes = states.map(({ before, steps, witnesses }, at) => {
    const [x, y] = places[at];
    return svg(
      "g",
      {
        class: before === undefined ? "state initial" : steps.length === 0 ? "state last" : "state",
        click: () => select(at),
      },
      svg("title", {}, `state ${at}${witnesses.length > 0 ? `: ${witnesses.join(", ")}` : ""}`),
      svg("circle", { cx: x, cy: y, r: 11 }),
      svg("text", { x, y: y + 4, "text-anchor": "middle" }, at),
      witnesses.length > 0 &&
        svg("text", { class: "value", x: x + 15, y: y + 4 }, witnesses.join(", ")),
    );
  });
  // Room for the name of a witness at the right edge.
  const canvas = svg("svg", {
    class: "graph",
    width: width + 120,
    height,
    role: "img",
    "aria-label": `The ${states.length} states`,
  });
  canvas.append(...drawnLines, ...nodes);
  const frame = el("div", { class: "scroll" }, canvas);

  let chosen = 0;
  const callTo = (from, to) => states[from].steps.find((step) => step.to === to)?.call;
  const button = (at, text) =>
    el("button", { type: "button", class: "link", click: () => select(at) }, text);
  const select = (at) => {
    chosen = at;
    const way = wayTo(at);
    nodes.forEach((node, i) => {
      node.classList.toggle("near", way.includes(i));
      node.classList.toggle("chosen", i === at);
    });
    drawnLines.forEach((line, i) => {
      const { from, to } = lines[i];
      line.classList.toggle(
        "near",
        way.some((one, step) => one === from && way[step + 1] === to),
      );
      line.classList.toggle("out", from === at);
    });
    const { state, steps, witnesses, before } = states[at];
    detail.replaceChildren(
      el(
        "nav",
        {},
        el("span", {}, target),
        el(
          "button",
          { type: "button", disabled: before === undefined, click: () => select(before) },
          "Back",
        ),
      ),
      el("h2", {}, `State ${at}`),
      el(
        "p",
        {},
        witnesses.length > 0 && `The first state in which ${witnesses.join(", ")} is reached`,
      ),
      el("h3", {}, "A shortest way here"),
      el(
        "ol",
        { class: "path" },
        way.map((one, i) =>
          el("li", {}, button(one, i === 0 ? "initially" : callTo(way[i - 1], one))),
        ),
      ),
      el("h3", {}, "What can happen next"),
      steps.length === 0
        ? el("p", {}, "nothing")
        : el(
            "ul",
            { class: "path" },
            steps.map(({ to, call }, i) =>
              el(
                "li",
                {},
                el("kbd", {}, i < 9 && i + 1),
                button(to, call),
                to === at ? " changes nothing" : ` → ${to}`,
              ),
            ),
          ),
      el("h3", {}, "Whole state"),
      ...Object.keys(state).map((name) =>
        stateTable(name, state, states[before ?? at].state, shapes[name]),
      ),
    );
    const [x, y] = places[at];
    if (x < frame.scrollLeft || x > frame.scrollLeft + frame.clientWidth)
      frame.scrollLeft = x - frame.clientWidth / 2;
    return y;
  };
  return {
    frame,
    select,
    /** Takes the step of a number, or the last one back. */
    keyed: (key) => {
      const { steps, before } = states[chosen];
      const to =
        key === "Backspace" || key === "b"
          ? before
          : /^[1-9]$/.test(key)
            ? steps[Number(key) - 1]?.to
            : undefined;
      if (to !== undefined) select(to);
      return to !== undefined;
    },
  };
};
