// Keeps the import path impl/consensus/raft/sessions working.
export { type Answered, isForgotten, answerTo, remember, useRing, withoutRings, makeRoom } from "../../kit/log/sessions.ts";
