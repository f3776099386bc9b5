// A resource manager in memory, which outlives the nodes that call it.
export const createResourceManager = () => {
  const [prepared, done] = [new Map<string, string>(), [] as string[]];
  return {
    done,
    prepared,
    prepare: (name: string, work: string) => void prepared.set(name, work),
    commit: (name: string) => {
      if (prepared.has(name)) done.push(prepared.get(name) as string);
      prepared.delete(name);
    },
    abort: (name: string) => void prepared.delete(name),
    recover: () => [...prepared.keys()],
  };
};
