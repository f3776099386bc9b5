// Checks an unchanged MQTT client and broker against the built-in spec of a perfect link: with
// QoS 2, each message must be delivered exactly once.
//
//   npm install --save-dev mqtt@5.16.1 aedes@1.2.0
//   npx quorate check mqtt.scenario.ts
import { Duplex } from "node:stream";
import { Aedes } from "aedes";
import { MqttClient } from "mqtt";
import { follow } from "quorate";
import { scenario, type World } from "quorate/async";
import { links } from "quorate/specs/dissemination/links";

const messages = ["m1", "m2"];

type Listener = (from: string, hex: string) => void;

/** Stands in for TCP connections that never break: bytes arrive in order, after any delay. */
const createWire = (world: World) => {
  const listeners = new Map<string, Listener>();
  const wire = {
    listen: (host: string, listener: Listener) => void listeners.set(host, listener),
    send: (from: string, to: string, hex: string) => void listeners.get(to)?.(from, hex),
  };
  return world.remote("wire", wire, { ordered: true });
};
type Wire = ReturnType<typeof createWire>;

/** Puts a process on the wire, and returns the function with which it opens a socket. */
const attach = async (wire: Wire, self: string, accept?: (socket: Duplex) => void) => {
  const sockets = new Map<string, Duplex>();
  const open = (to: string) => {
    const socket = new Duplex({
      read() {},
      writev(chunks, done) {
        void wire.send(self, to, Buffer.concat(chunks.map(({ chunk }) => chunk)).toString("hex"));
        done();
      },
    });
    sockets.set(to, socket);
    return socket;
  };
  await wire.listen(self, (from, hex) => {
    if (!sockets.has(from)) accept?.(open(from));
    sockets.get(from)?.push(Buffer.from(hex, "hex"));
  });
  return open;
};

/** The delay lets the broker start first, and the subscriber before the publisher. */
const connect = async (wire: Wire, clientId: string, delayMs: number) => {
  await new Promise((resolve) => setTimeout(resolve, delayMs));
  const open = await attach(wire, clientId);
  return new MqttClient(() => open("broker"), { clientId, clean: false, keepalive: 0 });
};

export const exactlyOnce = scenario(
  async (world) => {
    const options = { names: { site: ["pub", "sub"] }, complete: true };
    const spec = follow(links, { link: "perfect", messages }, options);
    const wire = createWire(world);
    world.process("broker", async () => {
      const broker = await Aedes.createBroker();
      await attach(wire, "broker", broker.handle);
    });
    world.process("sub", async () => {
      const client = await connect(wire, "sub", 10);
      client.subscribe("news", { qos: 2 });
      client.on("message", (_, payload) => {
        spec.deliver({ m: { type: "Data", from: "pub", to: "sub", message: `${payload}` } });
      });
    });
    world.process("pub", async () => {
      const client = await connect(wire, "pub", 1_000);
      for (const message of messages) {
        spec.send({ message });
        client.publish("news", message, { qos: 2 });
      }
    });
    await world.settled(5_000);
  },
  // After a slow step, the publisher could start before the subscriber.
  { exhaustive: false, randomSchedules: 1_000, faults: { late: 0 } },
);
