// A refinement whose abstract spec has `breaks`. The author's mapping cannot see the links, so those of the refining spec are used.

import { equal } from "../equal.ts";
import { SpecError } from "../spec-error.ts";
import { getConnections } from "./compile-connections.ts";
import { getLink, type Link } from "./links.ts";

type Untyped = any;

/** Adds the links to the result of `mapping`, if the abstract spec has any. */
export const withLinks = (
  location: string,
  spec: object,
  abstract: object,
  mapping: (s: Untyped) => Untyped,
): typeof mapping => {
  const [own, theirs] = [getConnections(spec), getConnections(abstract)];
  if (theirs === undefined) return mapping;
  if (own === undefined || !equal(own.client.values, theirs.client.values) || !equal(own.server.values, theirs.server.values))
    throw new SpecError(
      `${location}: the abstract spec has breaks, so this one needs breaks between the same clients and servers.`,
    );
  const unhandled = (["clientCloses", "serverCloses"] as const).find(
    (event) => theirs.handled.includes(event) && !own.handled.includes(event),
  );
  if (unhandled !== undefined)
    throw new SpecError(`${location}: an action of the abstract spec reacts to ${unhandled}, so one of this spec must too.`);
  // A link leaves out what no action of its spec reacts to.
  const abstractLink = ({ phase, broken, unnoticed, replaced }: Link): Link => ({
    phase,
    broken: broken && (phase !== "closed" || theirs.handled.includes("clientCloses")),
    unnoticed,
    replaced: replaced && theirs.handled.includes("serverCloses"),
  });
  return (s) => ({
    ...mapping(s),
    [theirs.variable]: (client: unknown) => (server: unknown) => abstractLink(getLink(own, s, { client, server })),
  });
};
