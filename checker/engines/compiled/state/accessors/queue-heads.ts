import { readField } from "../encoding/fields.ts";
import type { QueuesLayout } from "../encoding/layout.ts";
import { CURRENT } from "../encoding/words.ts";
import type { Slots } from "./slots.ts";

/** Messages that can be received in the state at hand, by rank; -1 behind the last. The first is to be asked for first. */
export type ReceivableMessages = Required<Pick<Slots, "rankAt">>;

/** The first messages of an ordered network's queues, in the order of these. */
export class QueueHeads implements ReceivableMessages {
  readonly #place: QueuesLayout;
  readonly #ranks: Int32Array;
  #count = 0;

  constructor(place: QueuesLayout) {
    this.#place = place;
    this.#ranks = new Int32Array(place.queues.length);
  }

  rankAt(place: number): number {
    if (place === 0) this.#read();
    return place < this.#count ? this.#ranks[place] : -1;
  }

  #read(): void {
    this.#count = 0;
    const { queues, encoding: queued } = this.#place;
    for (let queue = 0; queue < queues.length; queue++) {
      const { length, items } = queues[queue];
      if (readField(CURRENT, length) > 0)
        this.#ranks[this.#count++] = queued.toRank(queue, readField(CURRENT, items[0][0]));
    }
  }
}
