import { listChildSchemas } from "./parts-of.ts";
import type { ScalarSchema, Schema } from "./schema.ts";

const usesDomainCache = new WeakMap<ScalarSchema, WeakMap<Schema, boolean>>();

/** Whether what is of this type can hold values of the domain, be led to by them, or hold what is made of them. */
export const usesDomain = (schema: Schema, domain: ScalarSchema): boolean => {
  if (!usesDomainCache.has(domain)) usesDomainCache.set(domain, new WeakMap());
  const ofDomain = usesDomainCache.get(domain)!;
  const answer =
    ofDomain.get(schema) ??
    (schema === domain || listChildSchemas(schema).some((part) => usesDomain(part, domain)));
  ofDomain.set(schema, answer);
  return answer;
};
