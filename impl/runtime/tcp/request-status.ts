// Fetches the status of a node. This works without knowing its cluster or protocol.
import type { NodeStatus } from "../status.ts";
import { type Address, formatAddress } from "./address.ts";
import { createConnection } from "./connection.ts";
import { encodeFrame } from "./frame.ts";
import { STATUS_REQUEST } from "./hello.ts";
import { DEFAULT_LIMITS } from "./limits.ts";
import { decodePayload } from "./payload.ts";
import { decodeRefusal, type Refusal } from "./refusal.ts";
import { openSocket, type TlsCredentials } from "./tls.ts";

/** Rejects with the reason if the node does not answer. */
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
        else if (type === "refusal") failure = describeRefusal(decodeRefusal(payload));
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

const describeRefusal = ({ why }: Refusal): string =>
  `the node refused to report its status: ${why}`;
