// A chat client and its server, which deliver each message once and in order although their
// WebSocket breaks. The numbers are those of the rules in docs/protocols/resumable-stream.md.

const RECONNECT_DELAY_MS = 500;

/** The members that a browser's `WebSocket` and one of the package `ws` both have. */
export interface Socket {
  readonly readyState: number;
  send(data: string): void;
  addEventListener(type: "open" | "close" | "error", listener: () => void): void;
  addEventListener(type: "message", listener: (event: { data: unknown }) => void): void;
}

export interface Store {
  get(key: string): Promise<unknown>;
  set(key: string, value: unknown): Promise<void>;
}

type Post = { seq: number; text: string };
export type Entry = Post & { author: string };
type Request = ({ type: "Post" } & Post) | { type: "Resume"; cursor: number };
type Response = ({ type: "Entry" } & Entry) | { type: "Ack"; seq: number };

const OPEN = 1;

const send = (socket: Socket, message: Request | Response): void => {
  if (socket.readyState === OPEN) socket.send(JSON.stringify(message));
};

export class StreamClient {
  posted = 0;
  outbox: Post[] = [];
  cursor = 0;
  #dial: () => Socket;
  #deliver: (entry: Entry) => void;
  #socket: Socket;

  constructor(dial: () => Socket, deliver: (entry: Entry) => void) {
    this.#dial = dial;
    this.#deliver = deliver;
    this.#socket = this.#connect();
  }

  post(text: string): void {
    const post = { seq: ++this.posted, text };
    this.outbox.push(post); // Rule 1
    send(this.#socket, { type: "Post", ...post });
  }

  #connect(): Socket {
    const socket = this.#dial();
    socket.addEventListener("open", () => {
      send(socket, { type: "Resume", cursor: this.cursor }); // Rule 2
      for (const post of this.outbox) send(socket, { type: "Post", ...post });
    });
    socket.addEventListener("message", ({ data }) => this.#receive(JSON.parse(String(data))));
    // A close follows each error, and `ws` throws an error that has no listener.
    socket.addEventListener("error", () => {});
    socket.addEventListener("close", () => {
      setTimeout(() => (this.#socket = this.#connect()), RECONNECT_DELAY_MS); // Rule 5
    });
    return socket;
  }

  #receive(message: Response): void {
    if (message.type === "Ack") {
      this.outbox = this.outbox.filter(({ seq }) => seq > message.seq); // Rule 3
      return;
    }
    this.cursor++; // Rule 4
    this.#deliver({ author: message.author, seq: message.seq, text: message.text });
  }
}

export class StreamServer {
  readonly log: Entry[] = [];
  readonly subscribers = new Map<string, Socket>();
  #newest = new Map<string, Socket>();
  #lastSeq = new Map<string, number>();
  #store: Store;
  #queue: Promise<void>;

  constructor(store: Store) {
    this.#store = store;
    this.#queue = this.#load();
  }

  accept(socket: Socket, client: string): void {
    this.#enqueue(() => {
      this.#newest.set(client, socket); // Rule 6
      this.subscribers.delete(client);
    });
    const whileNewest = (handle: () => unknown) =>
      this.#enqueue(() => this.#newest.get(client) === socket && handle());
    socket.addEventListener("message", ({ data }) => {
      whileNewest(() => this.#receive(socket, client, JSON.parse(String(data))));
    });
    socket.addEventListener("error", () => {});
    socket.addEventListener("close", () => {
      whileNewest(() => this.subscribers.delete(client)); // Rule 9
    });
  }

  /** Rule 11. A failed write ends the process with an unhandled rejection, so restart it. */
  #enqueue(handle: () => unknown): void {
    this.#queue = this.#queue.then(async () => void (await handle()));
  }

  async #receive(socket: Socket, client: string, message: Request): Promise<void> {
    if (message.type === "Resume") {
      for (const entry of this.log.slice(message.cursor)) send(socket, { type: "Entry", ...entry });
      this.subscribers.set(client, socket); // Rule 7
      return;
    }
    if (message.seq > (this.#lastSeq.get(client) ?? 0)) {
      const entry = { author: client, seq: message.seq, text: message.text };
      await this.#store.set(`log/${this.log.length}`, entry); // Rule 8
      this.#append(entry);
      for (const reader of this.subscribers.values()) send(reader, { type: "Entry", ...entry });
    }
    send(socket, { type: "Ack", seq: message.seq });
  }

  /** Rule 10. */
  async #load(): Promise<void> {
    for (;;) {
      const entry = await this.#store.get(`log/${this.log.length}`);
      if (entry === undefined) return;
      this.#append(entry as Entry);
    }
  }

  #append(entry: Entry): void {
    this.log.push(entry);
    this.#lastSeq.set(entry.author, entry.seq);
  }
}
