// Prints the failures and totals of Vitest's JSON reports, because a CI service may keep only the
// end of the output.
import { readFileSync } from "node:fs";
import { relative } from "node:path";

const reports = process.argv.slice(2).map((file) => JSON.parse(readFileSync(file, "utf8")));
const hasFailed = ({ status }) => status === "failed";
const sum = (field) => reports.reduce((total, report) => total + report[field], 0);

for (const file of reports.flatMap((report) => report.testResults).filter(hasFailed)) {
  console.log(`Failed: ${relative(".", file.name)} ${file.message}`);
  for (const test of file.assertionResults.filter(hasFailed))
    console.log(`  ${test.fullName}: ${test.failureMessages.join("\n").slice(0, 1000)}`);
}
console.log(
  `${sum("numPassedTests")} passed, ${sum("numFailedTests")} failed, ${sum("numPendingTests")} skipped`,
);
