// The comments of the checker's own modules would add half a megabyte to the package. Its public names
// keep theirs in the declarations.
import { readFileSync, writeFileSync } from "node:fs";
import { parse } from "@babel/parser";

/** Removes the comments on a module's statements and class members. Checkpoints hash the text of functions, so those keep theirs. */
export const removeOuterComments = (file) => {
  const text = readFileSync(file, "utf8");
  const { program } = parse(text, { sourceType: "module" });
  const listMembers = (node) =>
    (node.declaration ?? node).type === "ClassDeclaration"
      ? (node.declaration ?? node).body.body
      : [];
  const comments = program.body
    .flatMap((node) => [node, ...listMembers(node)])
    .flatMap(({ leadingComments }) => leadingComments ?? []);
  let kept = "";
  let from = 0;
  for (const { start, end } of comments) {
    kept += text.slice(from, start).replace(/\n?[\t ]*$/, "");
    from = end;
  }
  writeFileSync(file, kept + text.slice(from));
};
