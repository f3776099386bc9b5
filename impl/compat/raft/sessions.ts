// Keeps the import path impl/consensus/raft/sessions working.
export { type Answered, answerTo, isForgotten, makeRoom, remember, useRing, withoutRings } from "../../kit/log/sessions.ts";
