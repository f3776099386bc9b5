// What the state does not have: `undefined` would pass for an answer, and the spec for verified.
import type { Construct, Loose } from "../specimens/servers.ts";
import { both, on, type Refused, type Table, when } from "./recipe.ts";

const said = (
  read: (self: Loose, s: Loose, args: Loose) => unknown,
  says: RegExp,
): readonly [Refused, Refused] => {
  const place = /^SpecError: servers\.construct\(i=server1, j=server1, .*: /.source;
  const inGuard: Construct = { guard: when((self, s, args) => read(self, s, args) === 1) };
  const inEffect: Construct = {
    effect: on((self, s, args) => void (self.up = read(self, s, args) === 1)),
  };
  return [
    both(inGuard, new RegExp(place + says.source)),
    both(inEffect, new RegExp(place + says.source)),
  ];
};

const READS: Readonly<Record<string, readonly [Refused, Refused]>> = {
  "a key too great": said(
    (self) => self.next[2],
    /server\[server1\]\.next has no key 2\. It has one value for each of server/,
  ),
  "a key that is undefined": said(
    (self, _s, { k }) => self.next[k],
    /server\[server1\]\.next has no key undefined\./,
  ),
  "a key of a map of records": said(
    (_self, s) => s.server[2],
    /server has no key 2\. .*server \(server1 to server2\)/,
  ),
  "a key of a map of lists": said((self) => self.logs[2], /server\[server1\]\.logs has no key 2\./),
  "a word that is no key": said(
    (_self, s) => s.by.x,
    /by has no key x\. It has one value for each of oneOf\(l, r\)/,
  ),
  "a misspelt field": said(
    (self) => self.trem,
    /server\[server1\] has no field trem; did you mean term\?/,
  ),
  "a misspelt variable": said(
    (_self, s) => s.cuont,
    /the state has no variable cuont; did you mean count\?/,
  ),
  "a misspelt field of a record that is a value": said(
    (self) => self.latest.trem,
    /.*has no field trem; did you mean term\?/,
  ),
  "a misspelt field of an element": said(
    (self) => self.entries[0].trem,
    /a record has no field trem; did you mean term\?/,
  ),
  "a misspelt field of a message": said(
    (_self, _s, { m }) => m.rond,
    /Ask has no field rond; did you mean round\?/,
  ),
};

export const MISREAD: Table = Object.fromEntries(
  Object.entries(READS).flatMap(([name, [inGuard, inEffect]]) => [
    [`${name}, in a guard`, inGuard],
    [`${name}, in an effect`, inEffect],
  ]),
);
