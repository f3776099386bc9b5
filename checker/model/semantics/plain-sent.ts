import type { Sent } from "../../../specs/language/network.ts";
import type { Untyped } from "../definition/model.ts";
import { CollectionContents } from "./members.ts";
import { PlainNetwork } from "./plain-messages.ts";

/** Every message ever sent, in a plain state. */
export class PlainSent extends PlainNetwork implements Sent<Untyped> {
  add(message: unknown): void {
    const member = this.holding.toMember(message);
    const position = this.position(member);
    if (position >= 0) return;
    const { atMost } = this.holding.schema;
    if (atMost !== undefined && this.size >= atMost)
      this.holding.throwFull(message, `its ${atMost} messages`);
    this.kept = new CollectionContents(this.kept.members.toSpliced(~position, 0, member));
  }
}
