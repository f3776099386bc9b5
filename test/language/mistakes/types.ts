// Mistakes in types, and in initial values.
import { boolean, listOf, mapOf, sentMessages, setOf, spec } from "../../../specs/language/index.ts";
import { count, Index, Level, RM, rm, started, state } from "./fixtures.ts";

// Types that do not nest.

const network = sentMessages({ Ask: {} });

// @ts-expect-error a set of networks
setOf(network);
// @ts-expect-error a network in a message
sentMessages({ Heard: { from: network } });
// @ts-expect-error a map of networks, in a list
listOf(mapOf(RM, network), { atMost: 2 });
// @ts-expect-error a list without a bound
listOf(RM);
// @ts-expect-error a map with boolean keys
mapOf(boolean, Index);

// Initial states.

// @ts-expect-error an initial value that lacks a field
spec({ name: "", state: { rm }, init: { rm: { level: "low" } }, actions: {} });
// @ts-expect-error an initial value that is misspelt
spec({ name: "", state: { count, level: Level }, init: { count: 0, level: "lwo" }, actions: {} });
// @ts-expect-error one of several initial states that misspells a variable
spec({ name: "", state, init: { params: { i: RM }, state: ({ i }) => ({ ...started, history: { herd: [i] } }) }, actions: {} });
