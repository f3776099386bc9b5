// The text of a memory for states that were met a little before. Most successors were, and need not be looked up in the index,
// which no cache can hold. They are compared word by word, as there.

/** As many integers as the caches nearest to a core hold beside all else. */
const MAX_RECENT_INTS = 2 ** 15;

/**
 * Each state lies beside the mark of the time when it was met. It is familiar if that is not before `since`: what was met from then
 * on is stored, or will be before it matters. `names` are the words of a state, none of one that is too wide; successors are sifted
 * when more than so many states are stored, since caches hold fewer as they are.
 */
export const recentCacheSource = (names: readonly string[], from: number): string => {
  if (names.length === 0) {
    return `
  let mark = 1, since = 1;
  const sifting = false;
  function sift() {}
  function familiarBytes() { return 0; }`;
  }
  const width = names.length + 1;
  const places = 2 ** Math.floor(Math.log2(MAX_RECENT_INTS / width));
  return `
  let mark = 1, since = 1, familiar = new Int32Array(0), sifting = false;
  /** Whether familiar successors are left out from now on. */
  function sift(areLeftOut) {
    if (familiar.length === 0 && count > ${from}) familiar = new Int32Array(${places * width});
    sifting = areLeftOut && familiar.length > 0;
  }
  function isFamiliar(${["h", ...names].join(", ")}) {
    const f = (h & ${places - 1}) * ${width};
    if (familiar[f] >= since && ${names.map((name, i) => `familiar[f + ${i + 1}] === ${name}`).join(" && ")}) return true;
    familiar[f] = mark; ${names.map((name, i) => `familiar[f + ${i + 1}] = ${name};`).join(" ")}
    return false;
  }
  function familiarBytes(stored) { return stored + batch > ${from} ? ${places * width * 4} : 0; }`;
};
