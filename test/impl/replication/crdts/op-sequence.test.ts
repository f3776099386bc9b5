// The operation-based sequence, compared with the state-based one and with JavaScript strings. A
// `Tape` is a seeded source of random choices. An update returns [new replica, operation to send].
import { expect, test } from "vitest";
import {
  type Operation,
  type OpSequence,
  opSequence,
  type Sequence,
  sequence,
  textServer,
  textSite,
} from "../../../../impl/entries/crdt.ts";
import { Tape } from "../../../../impl/runtime/simulator/tape.ts";
import { isLarge, listSeeds, seedCount } from "../../../large.ts";

const LONG_INSERTION_STEP = 20;

type Text = OpSequence<string>;
const getText = (replica: Text): string => opSequence.value(replica).join("");
const viaJson = <T>(value: T): T => JSON.parse(JSON.stringify(value));
const create = (text: string): Text => opSequence.edit(opSequence.create("ann"), 0, 0, text)[0];

test("states and operations equal those of the state-based sequence", () => {
  for (const seed of listSeeds(isLarge ? seedCount(6) : 2)) {
    const draw = new Tape({ seed });
    const replicas = ["a", "b", "c"].map((name) => opSequence.create(name));
    const models: Sequence<string>[] = [[], [], []];
    const sent: Operation<Sequence<string>>[] = [];

    // In each step, a random replica receives the next operation or makes an edit. Its model, a
    // state-based sequence, does the same.
    const delivered = [0, 0, 0];
    for (let step = 0; step < 120; step++) {
      const i = draw.choose(3);
      const before = draw.chance(0.05) ? viaJson(replicas[i]) : replicas[i];
      const { length } = sequence.value(models[i]);
      const index = draw.chance(0.3) ? 0 : draw.choose(length + 1);
      // Another edit of the same version must leave no trace.
      opSequence.insert(before, index, "discarded".repeat(5));
      if (delivered[i] < sent.length && draw.chance(0.65)) {
        const operation = viaJson(sent[delivered[i]++]);
        replicas[i] = opSequence.receive(before, operation);
        models[i] = sequence.merge(models[i], operation.change);
      } else {
        const count = draw.choose(Math.min(40, length - index) + 1);
        // Long insertions split the nodes of the tree that holds the sequence.
        const values = "x😀".repeat(step === LONG_INSERTION_STEP ? 520 : 1 + draw.choose(20));
        const removes = step !== LONG_INSERTION_STEP && draw.chance(0.3);
        const model = removes
          ? sequence.remove(models[i], index, count)
          : sequence.insert(models[i], before.name, index, values);
        const [updated, operation] = removes
          ? opSequence.remove(before, index, count)
          : opSequence.insert(before, index, values);
        replicas[i] = updated;
        sent.push(operation);

        // The operation carries exactly the items that changed in the model.
        const unchanged = new Set(models[i]);
        const changed = model.filter((item) => !unchanged.has(item));
        expect(JSON.stringify(operation.change)).toBe(JSON.stringify(changed));
        models[i] = model;
      }
      expect(JSON.stringify(replicas[i].state)).toBe(JSON.stringify(models[i]));
    }
  }
});

test("a keystroke reads only the items near it", () => {
  const touched = new Set<unknown>();
  const stored = viaJson(create("x".repeat(5_000)));
  const state = stored.state.map((item) => new Proxy<typeof item>(item, { get: spy }));
  function spy(item: object, field: string | symbol): unknown {
    touched.add(item);
    return Reflect.get(item, field);
  }

  // The first edit after loading may read every item, so it does not count.
  const [ann] = opSequence.insert({ ...stored, state }, 0, "a");
  touched.clear();

  // A local insertion and a remote removal together read few of the 5,000 items.
  opSequence.insert(ann, 2_500, "c");
  const [, removal] = opSequence.remove({ ...stored, name: "cy", state }, 100);
  opSequence.receive(ann, removal);
  expect(touched.size).toBeLessThan(200);
});

test("`edit` counts positions as strings and `textSite` do", () => {
  const draw = new Tape({ seed: 1 });
  let text = "";
  let replica = opSequence.create("ann");
  let state: Sequence<string> = sequence.empty;
  let site = textSite.join(textServer.start(text), "ann");
  let follower = opSequence.create("bob");
  for (let step = 0; step < 200; step++) {
    // Choose whole characters to replace, and convert their position and count to UTF-16 units.
    const characters = [...text];
    const index = draw.choose(characters.length + 1);
    const at = characters.slice(0, index).join("").length;
    const count = characters.slice(index, index + draw.choose(3)).join("").length;
    const inserted = ["", "a", "😀", "é👩‍👧b"][draw.choose(4)];
    text = text.slice(0, at) + inserted + text.slice(at + count);
    const [edited, operation] = opSequence.edit(replica, at, count, inserted);
    replica = edited;
    follower = opSequence.receive(follower, operation);
    state = sequence.edit(state, "ann", at, count, inserted);
    site = textSite.edit(site, at, count, inserted);
    const texts = [getText(replica), getText(follower), sequence.value(state).join(""), site.text];
    expect(texts).toEqual([text, text, text, text]);
  }
  expect(replica.state).toEqual(state);
});

test.each([
  [1, 0, "position 1 is inside a character"],
  [0, 1, "position 1 is inside a character"],
  [4, 0, "the position must be an integer from 0 to 3, but it is 4"],
  [2, 2, "the count must be an integer from 0 to 1, but it is 2"],
])("an edit at %i of %i units is refused", (at, count, message) => {
  // The emoji takes units 0 and 1.
  const replica = create("😀a");
  expect(() => opSequence.edit(replica, at, count)).toThrow(message);
  expect(() => sequence.edit(replica.state, "ann", at, count)).toThrow(message);
});

test("replicas keep their JSON format", () => {
  const json =
    '{"name":"ann","state":[{"id":[1,"ann"],"after":null},{"id":[2,"ann"],"after":[1,"ann"],"value":"b"}],"executed":{"ann":2},"early":[]}';
  const [replica] = opSequence.remove(create("ab"), 0);
  for (const copy of [replica, { ...replica }, structuredClone(replica)])
    expect(JSON.stringify(copy)).toBe(json);
  expect(getText(opSequence.insert<string>(JSON.parse(json), 1, "c")[0])).toBe("bc");
});

test("an operation that follows an unknown item is refused", () => {
  const change = [{ id: [9, "bob"], after: [8, "cy"], value: "x" }] as const;
  expect(() => opSequence.receive(create("a"), { by: "bob", after: {}, change })).toThrow(
    "follows an item that is missing",
  );
});
