import { expect, test } from "vitest";
import { textOf, top } from "../architecture/walk.ts";

/** What users could import from paths of `quorate/specs/` whose contents have moved. */
const EXPORTED = {
  "clocks/events": "eventsOf",
  "clocks/stamps": "lamportClock vectorClock hybridClock",
  "commit/paxos-commit": "paxosCommit",
  "commit/paxos-on-votes": "paxosOnVotes",
  "commit/three-phase-commit/broken-rules": "brokenRules",
  "commit/three-phase-commit/sites": "sitesOf actions",
  "commit/three-phase-commit/termination": "termination",
  "commit/three-phase-commit/three-phase-commit": "threePhaseCommit",
  "consensus/leader-election/terms": "termsOf",
  "consensus/primary-backup": "primaryBackup",
  "consensus/primary-backup-state": "primaryBackupState",
  "consensus/reconfiguration": "reconfiguration",
  "consensus/zab": "zab",
  "consensus/zxids": "typesFor lastOf countIn contains areEqual carriesOn areInLine isNotAheadOf isGapless",
  "histories/cas-history": "casHistory callOf",
  "replication/conflict-rules": "latest includes siblings vectorAfter",
  "replication/epoch-logs": "epochLogs holds shared isAtLeast match",
  "replication/leader-follower": "leaderFollower",
  "storage/cached-disk": "cachedDisk",
  "storage/write-ahead-log": "writeAheadLog",
};

const { exports } = JSON.parse(textOf("package.json"));

test.each(Object.entries(EXPORTED))("quorate/specs/%s keeps its exports", async (path, names) => {
  const source = exports[`./specs/${path}`].default.replace("./dist", top).replace(/\.js$/, ".ts");
  expect(Object.keys(await import(source))).toEqual(expect.arrayContaining(names.split(" ")));
});
