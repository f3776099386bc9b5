// Editors show the comments of the declarations, so those of the compiled code only take up room.
import { parse } from "@babel/parser";

/** Comments inside a statement stay, because checkpoints may hash the text of functions. */
export const removeTopLevelComments = (text) => {
  const { program } = parse(text, { sourceType: "module", attachComment: false });
  const statements = [program.interpreter ?? [], program.directives, program.body].flat();
  return statements.map(({ start, end }) => `${text.slice(start, end)}\n`).join("");
};
