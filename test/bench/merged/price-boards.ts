// Three shops pass on the newest revision that they know of each shop's prices, and each rates its link to the others.
// The design is correct. The ratings change independently, so they multiply the shops' own states by 4 ** 6.
import {
  eventuallyAlways,
  ids,
  instance,
  loses,
  mapOf,
  oneOf,
  range,
  spec,
  unordered,
} from "../../../specs/language/index.ts";

export const priceBoards = ({ revisions, flaky }: { revisions: number; flaky: boolean }) => {
  const Shop = ids("shop", 3);
  const Board = mapOf(Shop, range(1, revisions));
  const network = unordered({ between: Shop, messages: { Prices: { board: Board } }, atMost: 6 });
  return spec({
    name: "price-boards",
    state: {
      board: mapOf(Shop, Board),
      link: mapOf(Shop, mapOf(Shop, oneOf("good", "slow", "silent", "probing"))),
      network,
    },
    init: { board: () => 1, link: () => "good" as const, network: [] },
    actions: {
      reprice: {
        role: "request",
        params: { shop: Shop },
        guard: (s, { shop }) => s.board[shop][shop] < revisions,
        effect: (s, { shop }) => {
          s.board[shop][shop]++;
        },
      },
      announce: {
        params: { from: Shop, to: Shop },
        guard: (s, { from, to }) =>
          from !== to && !s.network.some((m) => m.from === from && m.to === to),
        effect: (s, { from, to }) =>
          s.network.send({ type: "Prices", from, to, board: s.board[from] }),
      },
      learn: {
        params: { m: network.any("Prices") },
        effect: (s, { m }) => {
          s.network.consume(m);
          s.link[m.to][m.from] = s.link[m.to][m.from] === "silent" ? "probing" : "good";
          for (const shop of Shop.values)
            s.board[m.to][shop] = Math.max(s.board[m.to][shop], m.board[shop]);
        },
      },
      missAnnouncement: {
        when: flaky,
        role: "fault",
        environment: true,
        params: { shop: Shop, peer: Shop },
        guard: (_, { shop, peer }) => shop !== peer,
        effect: (s, { shop, peer }) => {
          s.link[shop][peer] = s.link[shop][peer] === "good" ? "slow" : "silent";
        },
      },
      lose: loses(network),
    },
    assumeProgress: true,
    invariants: {
      noInventedRevision: (s) =>
        Shop.every((a) => Shop.every((b) => s.board[a][b] <= s.board[b][b])),
    },
    liveness: {
      settled: eventuallyAlways((s) =>
        Shop.every((a) =>
          Shop.every((b) => s.link[a][b] === "good" && s.board[a][b] === s.board[b][b]),
        ),
      ),
    },
  });
};

export const steady = instance(priceBoards, { revisions: 2, flaky: false }, { name: "steady" });
export const flaky = instance(priceBoards, { revisions: 2, flaky: true }, { name: "flaky" });
