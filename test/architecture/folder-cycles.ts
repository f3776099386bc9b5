// Finds cycles between folders. Files can be free of cycles while their folders still depend on each other.

/** An import of one file by another, with both paths relative to the project's root. */
export interface Import {
  readonly from: string;
  readonly to: string;
}

/** Returns the two siblings (folders or files) that an import connects, in the innermost folder that holds both files. */
const findSiblings = ({ from, to }: Import): [string, string] => {
  const [source, target] = [from.split("/"), to.split("/")];
  const depth = source.findIndex((name, index) => name !== target[index]) + 1;
  return [source.slice(0, depth).join("/"), target.slice(0, depth).join("/")];
};

/** Returns every import that lies on a cycle between siblings. */
export const findFolderCycles = (imports: readonly Import[]): Import[] => {
  const dependencies = new Map<string, Set<string>>();
  for (const [source, target] of imports.map(findSiblings)) {
    dependencies.set(source, (dependencies.get(source) ?? new Set<string>()).add(target));
  }
  const reaches = (start: string, goal: string): boolean => {
    const reached = new Set([start]);
    for (const sibling of reached)
      for (const next of dependencies.get(sibling) ?? []) reached.add(next);
    return reached.has(goal);
  };
  return imports.filter((each) => {
    const [source, target] = findSiblings(each);
    return reaches(target, source);
  });
};
