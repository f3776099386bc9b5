// Asks a node how it is, whatever protocol and cluster it belongs to.
import type { NodeStatus } from "../status.ts";
import { type Address, addressText } from "./address.ts";
import { connectionOver } from "./connection.ts";
import { frameOf } from "./frame.ts";
import { statusQuestion } from "./hello.ts";
import { LIMITS } from "./limits.ts";
import { unpacked } from "./payload.ts";
import { refusalIn } from "./refusal.ts";
import { type Security, socketTo } from "./security.ts";

/** Rejects with the reason when there is no answer. */
export const askStatus = (
  address: Address,
  timeoutMs = 10_000,
  security?: Security,
): Promise<NodeStatus> =>
  new Promise((resolve, reject) => {
    let failure: string | undefined;
    const socket = socketTo(address, security);
    const timer = setTimeout(() => {
      failure = `no answer within ${timeoutMs} ms`;
      socket.destroy();
    }, timeoutMs);
    const connection = connectionOver(socket, LIMITS, {
      frame: ({ type, payload }) => {
        if (type === "reply") resolve(unpacked(payload) as NodeStatus);
        else if (type === "refusal")
          failure = `it refuses to tell: ${refusalIn(payload).why}; earlier releases have no status`;
        connection.close("done");
      },
      closed: (why) => {
        clearTimeout(timer);
        reject(new Error(`${addressText(address)}: ${failure ?? why}`));
      },
    });
    connection.greeted(LIMITS.frameBytes);
    connection.write(frameOf("hello", statusQuestion));
  });
