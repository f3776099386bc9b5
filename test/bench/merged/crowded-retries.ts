// Three agents greet a registry over a network with two places. The design is correct, but the exact search
// ends with loops that need a full network.
import {
  eventually,
  ids,
  instance,
  loses,
  oneOf,
  setOf,
  spec,
  unordered,
} from "../../../specs/language/index.ts";

const register = ({ once }: { once: boolean }) => {
  const Agent = ids("agent", 3);
  const Registry = oneOf("registry");
  const net = unordered({
    messages: { Hello: { from: Agent, to: Registry }, Welcome: { from: Registry, to: Agent } },
    atMost: 2,
    whenFull: "loseNewest",
    assumeRoom: true,
  });
  return spec({
    name: "register",
    state: { joined: setOf(Agent), net },
    init: { joined: [], net: [] },
    actions: {
      greet: {
        params: { a: Agent },
        effect: (s, { a }) => {
          const hello = { type: "Hello", from: a, to: "registry" } as const;
          if (!once || !s.net.has(hello)) s.net.send(hello);
        },
      },
      admit: {
        params: { m: net.any("Hello") },
        effect: (s, { m }) => s.net.reply(m, { type: "Welcome" }),
      },
      join: {
        params: { m: net.any("Welcome") },
        effect: (s, { m }) => {
          s.net.consume(m);
          s.joined.add(m.to);
        },
      },
      lose: loses(net),
    },
    assumeProgress: true,
    liveness: { allJoin: eventually((s) => s.joined.size === 3) },
  });
};

export const crowded = instance(register, { once: false });
export const once = instance(register, { once: true });
