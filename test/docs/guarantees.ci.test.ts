// Runs the commands in the README's table of guarantees, which are not in a code block.
import { expect, test } from "vitest";
import { runCli } from "../checker/cli/run-cli.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { textOf } from "./pages.ts";

const rows = [...textOf("README.md").matchAll(/^\| (\*\*.*?):.* \| `(.*)` \| `(.*)` \|$/gm)].map(
  ([, title, check, conform]) => ({ title: title.replaceAll("*", ""), check, conform }),
);

test("the README's table has the five guarantees", () => {
  const titles = rows.map(({ title }) => title);
  expect(titles).toEqual(["Agreement and validity", "Termination", "Atomicity", "W + R > N"]);
});

test.for(rows)("the README's commands for $title pass", async ({ check, conform }) => {
  const run = (command: string) => runCli(temporaryFolder(), ...command.split(" "));
  expect(await run(check)).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^verified /m),
  });
  expect(await run(conform)).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^conforms /m),
  });
});
