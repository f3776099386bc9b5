// What can be done next, below the run so far. Each choice is a link: the address names the whole path.
// biome-ignore lint/correctness/noUnusedVariables: the script of the run uses it.
const choosing = ({ explore, facts }, states) => {
  const { el, code, show, callText, changes, put } = parts;
  const { base, taken, from, choices, refused, starts, others, wrong, violated, isTerminal } =
    explore;
  const addressOf = (turns, start = from) => {
    const query = [
      ...(start === 0 ? [] : [`from=${start}`]),
      ...(turns.length === 0 ? [] : [`run=${turns.join(".")}`]),
    ];
    return query.length === 0 ? base : `${base}?${query.join("&")}`;
  };
  const now = states.at(-1);

  /** What a step would change, in a few words. */
  const effect = (patch) => {
    const after = patch.reduce((state, [path, value]) => put(state, path, value), now);
    const found = Object.keys(now).flatMap((name) =>
      changes(name, now[name], after[name], facts.shapes[name]),
    );
    // A process is named once: `server2.role = candidate, .votedFor = server2`.
    let owner;
    const texts = found.map(([whole, old, value, shape]) => {
      const [, process, field] = /^[^.[]+\[([^\]]+)\](\..+)$/s.exec(whole) ?? [];
      const path =
        process === undefined ? whole : process === owner ? field.slice(1) : `${process}${field}`;
      owner = process;
      if (!Array.isArray(old) || !Array.isArray(value) || shape?.kind === "list")
        return `${path} = ${show(value, shape)}`;
      const [gone, added] = [parts.without(old, value), parts.without(value, old)];
      return [
        path,
        ...gone.map((one) => `− ${show(one, shape.of)}`),
        ...added.map((one) => `+ ${show(one, shape.of)}`),
      ].join(" ");
    });
    if (texts.length === 0) return "changes nothing";
    return texts.length > 3
      ? `${texts.slice(0, 3).join(", ")} and ${texts.length - 3} more`
      : texts.join(", ");
  };

  const choice = ({ turn, action, args, environment, patch }, i) =>
    el(
      "li",
      {},
      el(
        "a",
        { href: addressOf([...taken, turn]) },
        el("kbd", {}, i < 9 && i + 1),
        code(callText({ action, args })),
        el("small", {}, environment && "environment: ", effect(patch)),
      ),
    );

  const nothing = isTerminal ? "The protocol has come to its end." : "Nothing is possible here.";
  const panel = el(
    "section",
    { class: "next", "aria-label": "What can be done next" },
    wrong !== undefined && el("p", { class: "wrong", role: "alert" }, wrong),
    violated.length > 1 &&
      el("p", { class: "wrong" }, `Also broken: ${violated.slice(1).join(", ")}`),
    el(
      "div",
      { class: "turn" },
      el("h2", {}, "Next"),
      taken.length > 0 &&
        el("a", { href: addressOf(taken.slice(0, -1)) }, `Take back step ${taken.length}`),
    ),
    choices.length === 0 ? el("p", {}, nothing) : el("ul", {}, choices.map(choice)),
    refused.length > 0 &&
      el(
        "details",
        { open: choices.length === 0 },
        el("summary", {}, "Not possible now"),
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
                ? "this one"
                : el("a", { href: addressOf([], i) }, el("small", {}, effect(patch))),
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
    /** The address after some of the steps. */
    upTo: (steps) => addressOf(taken.slice(0, steps)),
    /** The address that a key leads to, if it is one of ours. */
    keyed: (key) => {
      if (key === "Backspace" || key === "b")
        return taken.length === 0 ? undefined : addressOf(taken.slice(0, -1));
      const chosen = /^[1-9]$/.test(key) ? choices[Number(key) - 1] : undefined;
      return chosen === undefined ? undefined : addressOf([...taken, chosen.turn]);
    },
  };
};
