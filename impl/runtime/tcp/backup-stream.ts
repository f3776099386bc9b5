// Carries a backup from a node to an operator, at the pace of the slower side. Values travel as
// `reply` frames and bytes as `part` frames. server/serve-backup.ts says what they mean.
import { Readable } from "node:stream";
import { type Address, formatAddress } from "./address.ts";
import { type Connection, createConnection } from "./connection.ts";
import { encodeFrame } from "./frame.ts";
import { BACKUP_REQUEST } from "./hello.ts";
import { DEFAULT_LIMITS } from "./limits.ts";
import { decodePayload, encodePayload } from "./payload.ts";
import { decodeRefusal } from "./refusal.ts";
import { openSocket, type TlsCredentials } from "./tls.ts";

export type BackupStream = AsyncIterable<object | Uint8Array>;

/** A node cannot delete old segments during a backup, so it drops a receiver that stops reading. */
const MAX_STALL_MS = 60_000;

export interface BackupSender {
  /** Call this when the connection has drained. */
  drained(): void;
  /** Call this when the connection has closed. */
  closed(): void;
}

/** Sends the stream, and closes the connection. */
export const sendBackup = (connection: Connection, stream: BackupStream): BackupSender => {
  let isClosed = false;
  let wake: (() => void) | undefined;
  const waitForDrain = async (): Promise<void> => {
    const timer = setTimeout(() => connection.close("the backup is not being read"), MAX_STALL_MS);
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
    clearTimeout(timer);
  };
  const send = async (): Promise<void> => {
    for await (const item of stream) {
      const frame =
        item instanceof Uint8Array
          ? encodeFrame("part", item)
          : encodeFrame("reply", encodePayload(item));
      if (!connection.write(frame) && !isClosed) await waitForDrain();
      if (isClosed) return;
    }
  };
  // The receiver closes once it has everything. Closing here could cut off what it has yet to read.
  let closeTimer: NodeJS.Timeout | undefined;
  send().then(
    () => {
      if (!isClosed) closeTimer = setTimeout(() => connection.close("backup sent"), MAX_STALL_MS);
    },
    (error: Error) => connection.close(`the backup could not be sent: ${error.message}`),
  );
  return {
    drained: () => wake?.(),
    closed: () => {
      isClosed = true;
      clearTimeout(closeTimer);
      wake?.();
    },
  };
};

/** Asks a node for a backup. The stream throws when the connection ends, so leave it before that. */
export const requestBackup = (address: Address, security?: TlsCredentials): BackupStream => {
  const socket = openSocket(address, security);
  let refusal: string | undefined;
  const stream = new Readable({
    objectMode: true,
    read: () => connection.resume(),
    destroy: (error, done) => {
      socket.destroy();
      done(error);
    },
  });
  const connection = createConnection(socket, DEFAULT_LIMITS, {
    frame: ({ type, payload }) => {
      if (type === "refusal") {
        refusal = decodeRefusal(payload).why;
        return connection.close(refusal);
      }
      // The payload is valid only until more bytes arrive, so it is copied.
      const item = type === "part" ? Buffer.from(payload) : decodePayload(payload);
      if (!stream.push(item)) connection.pause();
    },
    closed: (why) => stream.destroy(new Error(`${formatAddress(address)}: ${refusal ?? why}`)),
  });
  connection.greeted(DEFAULT_LIMITS.frameBytes);
  connection.write(encodeFrame("hello", BACKUP_REQUEST));
  return stream;
};
