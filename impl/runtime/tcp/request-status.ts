// Asks a node how it is, whatever protocol and cluster it belongs to.
import type { NodeStatus } from "../status.ts";
import { type Address, formatAddress } from "./address.ts";
import { createConnection } from "./connection.ts";
import { encodeFrame } from "./frame.ts";
import { STATUS_REQUEST } from "./hello.ts";
import { DEFAULT_LIMITS } from "./limits.ts";
import { decodePayload } from "./payload.ts";
import { decodeRefusal } from "./refusal.ts";
import { openSocket, type TlsCredentials } from "./tls.ts";

/** Rejects with the reason when there is no answer. */
export const requestStatus = (
  address: Address,
  timeoutMs = 10_000,
  security?: TlsCredentials,
): Promise<NodeStatus> =>
  new Promise((resolve, reject) => {
    let failure: string | undefined;
    const socket = openSocket(address, security);
    const timer = setTimeout(() => {
      failure = `no answer within ${timeoutMs} ms`;
      socket.destroy();
    }, timeoutMs);
    const connection = createConnection(socket, DEFAULT_LIMITS, {
      frame: ({ type, payload }) => {
        if (type === "reply") resolve(decodePayload(payload) as NodeStatus);
        else if (type === "refusal")
          failure = `it refuses to tell: ${decodeRefusal(payload).why}; earlier releases have no status`;
        connection.close("done");
      },
      closed: (why) => {
        clearTimeout(timer);
        reject(new Error(`${formatAddress(address)}: ${failure ?? why}`));
      },
    });
    connection.greeted(DEFAULT_LIMITS.frameBytes);
    connection.write(encodeFrame("hello", STATUS_REQUEST));
  });
