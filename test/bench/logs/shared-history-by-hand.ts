// A search of realistic/shared-history.ts that is written by hand for this one model, to show how fast
// a search in JavaScript can be. Its argument is the number of edits, of which there can be up to six.
//
// Equal logs are one object with a number, so a state is four numbers: a log for each replica, and the
// count of edits. The model's own code runs in every state, and none of its results is remembered.

interface Edit {
  readonly key: number;
  readonly author: number;
  readonly serial: number;
  /** A bit for each replica. */
  readonly saw: number;
}

interface Log {
  readonly id: number;
  readonly edits: readonly Edit[];
  /** The logs that are one edit longer, by the key of that edit. */
  readonly longer: Map<number, Log>;
}

const REPLICAS = [0, 1, 2];
const MAX_EDITS = Number(process.argv[2]);
const MADE = REPLICAS.length;
const STATE_WORDS = 4;
const TABLE_BITS = 23;

const editsByKey = new Map<number, Edit>();
const logs: Log[] = [];

const getEdit = (author: number, serial: number, saw: number): Edit => {
  const key = (author * 8 + serial) * 8 + saw;
  return editsByKey.get(key) ?? editsByKey.set(key, { key, author, serial, saw }).get(key)!;
};

const createLog = (edits: readonly Edit[]): Log => {
  const log = { id: logs.length, edits, longer: new Map() };
  logs.push(log);
  return log;
};

const append = ({ edits, longer }: Log, edit: Edit): Log =>
  longer.get(edit.key) ?? longer.set(edit.key, createLog([...edits, edit])).get(edit.key)!;

const has = ({ edits }: Log, { author, serial }: Edit): boolean =>
  edits.some((e) => e.author === author && e.serial === serial);

const isCausal = ({ edits }: Log): boolean =>
  edits.every((e, i) =>
    REPLICAS.every(
      (a) => ((e.saw >> a) & 1) === 0 || edits.slice(0, i).some((d) => d.author === a),
    ),
  );

const edit = (log: Log, author: number): Log => {
  const serial = log.edits.filter((e) => e.author === author).length + 1;
  const saw = log.edits.reduce((bits, e) => bits | (1 << e.author), 0);
  return append(log, getEdit(author, serial, saw));
};

const pull = (mine: Log, theirs: Log, upTo: number): Log => {
  let log = mine;
  for (const e of theirs.edits.slice(0, upTo)) if (!has(log, e)) log = append(log, e);
  return log;
};

/** The states in the order in which they were found, which is also the queue. */
const stored = new Int32Array(STATE_WORDS << (TABLE_BITS - 1));
/** A hash table of the states' numbers, which start at 1. */
const table = new Int32Array(1 << TABLE_BITS);
const state = new Int32Array(STATE_WORDS);
let states = 0;
let generated = 0;

const isStoredAt = (at: number): boolean =>
  stored[at] === state[0] &&
  stored[at + 1] === state[1] &&
  stored[at + 2] === state[2] &&
  stored[at + 3] === state[3];

const visit = (): void => {
  generated++;
  const hash = Math.imul(
    Math.imul(Math.imul(state[0], 0x9e3779b1) ^ state[1], 0x85ebca6b) ^ state[2],
    0x9e3779b1,
  );
  let slot = hash >>> (32 - TABLE_BITS);
  for (; table[slot] !== 0; slot = (slot + 1) & (table.length - 1))
    if (isStoredAt(STATE_WORDS * (table[slot] - 1))) return;
  for (const r of REPLICAS) if (!isCausal(logs[state[r]])) throw new Error("A log is not causal.");
  for (let i = 0; i < STATE_WORDS; i++) stored[STATE_WORDS * states + i] = state[i];
  table[slot] = ++states;
};

const takeSteps = (at: number, r: number): void => {
  for (let i = 0; i < STATE_WORDS; i++) state[i] = stored[at + i];
  const mine = logs[state[r]];
  if (state[MADE] < MAX_EDITS) {
    state[r] = edit(mine, r).id;
    state[MADE]++;
    visit();
    state[MADE]--;
  }
  for (const from of REPLICAS) {
    if (from === r) continue;
    const theirs = logs[stored[at + from]];
    for (let upTo = 1; upTo <= theirs.edits.length; upTo++) {
      if (has(mine, theirs.edits[upTo - 1])) continue;
      state[r] = pull(mine, theirs, upTo).id;
      visit();
    }
  }
};

createLog([]);
visit();
for (let next = 0; next < states; next++)
  for (const r of REPLICAS) takeSteps(STATE_WORDS * next, r);

const { user, system } = process.cpuUsage();
console.log(JSON.stringify({ states, generated, cpuSeconds: (user + system) / 1e6 }));
