// Renders the panel of enabled and disabled steps on the page of `quorate explore`. Each step is a
// link, because the URL contains the whole path.
// biome-ignore lint/correctness/noUnusedVariables: page.js uses it.
const createExplorePanel = ({ explore, facts }, states) => {
  const { el, code, show, callText, changes, put } = parts;
  const { base, taken, from, choices, refused, starts, others, error, violated, isTerminal } =
    explore;
  const buildUrl = (segments, start = from) => {
    const query = [
      ...(start === 0 ? [] : [`from=${start}`]),
      ...(segments.length === 0 ? [] : [`run=${segments.join(".")}`]),
    ];
    return query.length === 0 ? base : `${base}?${query.join("&")}`;
  };
  const current = states.at(-1);

  /** Summarizes the changes that a step would make. */
  const describeChanges = (patch) => {
    const after = patch.reduce((state, [path, value]) => put(state, path, value), current);
    const found = Object.keys(current).flatMap((name) =>
      changes(name, current[name], after[name], facts.shapes[name]),
    );
    // Consecutive fields of one process name it only once: `server2.role = candidate, term = 2`.
    let owner;
    const texts = found.map(([whole, old, value, shape]) => {
      const [, process, field] = /^[^.[]+\[([^\]]+)\](\..+)$/s.exec(whole) ?? [];
      const path =
        process === undefined ? whole : process === owner ? field.slice(1) : `${process}${field}`;
      owner = process;
      if (!Array.isArray(old) || !Array.isArray(value) || shape?.kind === "list")
        return `${path} = ${show(value, shape)}`;
      const [removed, added] = [parts.without(old, value), parts.without(value, old)];
      return [
        path,
        ...removed.map((one) => `− ${show(one, shape.of)}`),
        ...added.map((one) => `+ ${show(one, shape.of)}`),
      ].join(" ");
    });
    if (texts.length === 0) return "changes nothing";
    return texts.length > 3
      ? `${texts.slice(0, 3).join(", ")} and ${texts.length - 3} more`
      : texts.join(", ");
  };

  const renderChoice = ({ turn, action, args, environment, patch }, i) =>
    el(
      "li",
      {},
      el(
        "a",
        { href: buildUrl([...taken, turn]) },
        el("kbd", {}, i < 9 && i + 1),
        code(callText({ action, args })),
        el("small", {}, environment && "environment: ", describeChanges(patch)),
      ),
    );

  const emptyText = isTerminal ? "The protocol has terminated." : "No step is enabled.";
  const panel = el(
    "section",
    { class: "next", "aria-label": "Enabled steps" },
    error !== undefined && el("p", { class: "wrong", role: "alert" }, error),
    violated.length > 1 &&
      el("p", { class: "wrong" }, `Also violated: ${violated.slice(1).join(", ")}`),
    el(
      "div",
      { class: "turn" },
      el("h2", {}, "Next"),
      taken.length > 0 &&
        el("a", { href: buildUrl(taken.slice(0, -1)) }, `Undo step ${taken.length}`),
    ),
    choices.length === 0 ? el("p", {}, emptyText) : el("ul", {}, choices.map(renderChoice)),
    refused.length > 0 &&
      el(
        "details",
        { open: choices.length === 0 },
        el("summary", {}, "Disabled steps"),
        el(
          "table",
          {},
          refused.map(({ action, reason, text, calls }) =>
            el(
              "tr",
              {},
              el(
                "th",
                { scope: "row" },
                calls.length === 0 ? action : calls.map((call) => el("div", {}, call)),
              ),
              el("td", {}, reason, text !== undefined && el("small", {}, code(text))),
            ),
          ),
        ),
      ),
    starts.length > 0 &&
      el(
        "details",
        {},
        el("summary", {}, "Other initial states"),
        el(
          "ul",
          {},
          starts.map(({ patch }, i) =>
            el(
              "li",
              {},
              i === from
                ? "current"
                : el("a", { href: buildUrl([], i) }, el("small", {}, describeChanges(patch))),
            ),
          ),
        ),
      ),
    others.length > 0 &&
      el(
        "details",
        {},
        el("summary", {}, "Other instances"),
        el(
          "ul",
          {},
          others.map(({ name, href }) => el("li", {}, el("a", { href }, name))),
        ),
      ),
  );

  return {
    panel,
    /** Returns the URL of the state after the given number of steps. */
    urlAfter: (steps) => buildUrl(taken.slice(0, steps)),
    /** Returns the URL that a key navigates to, or undefined if the key is not a shortcut. */
    urlForKey: (key) => {
      if (key === "Backspace" || key === "b")
        return taken.length === 0 ? undefined : buildUrl(taken.slice(0, -1));
      const chosen = /^[1-9]$/.test(key) ? choices[Number(key) - 1] : undefined;
      return chosen === undefined ? undefined : buildUrl([...taken, chosen.turn]);
    },
  };
};
