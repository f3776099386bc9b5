// `quorate/runtime`: the TCP transport and the write-ahead log that the implementations run on.
export { openTransport, type Transport, type TransportOptions } from "../runtime/tcp/transport.ts";
export { type LogOptions, type OpenedLog, openLog } from "../runtime/wal/open-log.ts";
