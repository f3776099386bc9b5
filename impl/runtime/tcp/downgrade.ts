// Rewrites messages for a peer of an earlier release, which closes the connection on a field that it
// does not know. This happens as a message leaves the queue, because the peer may have restarted
// with another release since the message was encoded.

import type { SharedSettings } from "../identity/hello.ts";
import { createFrameDecoder, encodeMultipart, MultipartAssembler } from "./frame.ts";
import { decodePayload, encodePayload } from "./payload.ts";

/** Turns a message into the form that an earlier release accepts. */
export type Downgrade = (message: { readonly type: string }) => { readonly type: string };

/** Returns the downgrade for a peer whose hello has these settings, if it needs one. */
export type DowngradeChooser = (settings: SharedSettings) => Downgrade | undefined;

/** Applies a downgrade to the frames of one message. A heartbeat is returned as it is. */
export const downgradeFrames = (
  frames: Buffer,
  downgrade: Downgrade,
  frameBytes: number,
): Buffer => {
  const decoder = createFrameDecoder(frameBytes);
  const parts = new MultipartAssembler(frames.length);
  decoder.push(frames);
  let frame = decoder.next();
  for (; frame?.type === "part"; frame = decoder.next()) parts.add(frame.payload);
  if (frame?.type !== "message") return frames;
  const message = decodePayload(parts.end(frame.payload)) as Parameters<Downgrade>[0];
  return encodeMultipart(encodePayload(downgrade(message)), frameBytes);
};
