// Adapts the trace viewer to its frame in the playground and on the home page.

// In a frame with `srcdoc`, a link to `#step-3` would load the parent.
document.addEventListener("click", (event) => {
  const fragment = event.target.closest("a[href^='#']")?.getAttribute("href");
  if (fragment === undefined) return;
  event.preventDefault();
  location.replace(`about:srcdoc${fragment}`);
});

// The viewer follows the site's theme, which may differ from the system's.
const darkQueries = Array.from(document.styleSheets[0].cssRules, ({ media }) => media).filter(
  (media) => media?.mediaText === "(prefers-color-scheme: dark)",
);
const setScheme = (scheme) => {
  document.documentElement.style.colorScheme = scheme;
  for (const media of darkQueries) media.mediaText = scheme === "dark" ? "all" : "not all";
};
setScheme(document.documentElement.dataset.scheme);
addEventListener("message", ({ source, data }) => {
  if (source === parent && ["dark", "light"].includes(data?.scheme)) setScheme(data.scheme);
});

// A preview shows only the verdict and the diagram.
if ("preview" in document.documentElement.dataset) {
  document.body.style.gridTemplateColumns = "minmax(0, 1fr)";
  for (const node of document.querySelectorAll(".step, header button")) node.style.display = "none";
}

// In a small frame, the header and the details would leave the diagram no room. The playground
// names the violated property too, so the frame opens at the selected step, which is where the
// property fails or the trouble starts. It shows the details of a step once the reader has clicked.
const makeRoom = () => {
  const header = document.querySelector(".run > header");
  if (header === null) return;
  const details = document.querySelector(".step");
  details.style.height = "52px";
  addEventListener("click", () => details.style.removeProperty("height"), { once: true });
  const run = header.parentElement;
  const row = run.querySelector("[aria-selected=true]");
  const lowest = row.nextElementSibling ?? run.querySelector(".end");
  const hiddenHeight = lowest.getBoundingClientRect().bottom - run.getBoundingClientRect().bottom;
  run.scrollTop = Math.max(header.offsetHeight, run.scrollTop + hiddenHeight + 24);
};

// A sandboxed frame may have no size yet when its script runs.
const firstLayout = new ResizeObserver(() => {
  if (innerWidth === 0 || innerHeight === 0) return;
  firstLayout.disconnect();
  // The viewer draws its diagram for the new size in the next frame.
  requestAnimationFrame(makeRoom);
});
if (!("preview" in document.documentElement.dataset)) firstLayout.observe(document.body);
