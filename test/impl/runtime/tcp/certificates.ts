// Certificates for one test, made by openssl: of an authority, and of whoever it vouches for.
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { TlsOptions } from "../../../../impl/runtime/tcp/tls.ts";
import { temporaryFolder } from "../../temporary-folder.ts";

const NEW = [
  "req",
  "-x509",
  "-newkey",
  "ec",
  "-pkeyopt",
  "ec_paramgen_curve:prime256v1",
  "-nodes",
  "-days",
  "2",
];

export interface Authority {
  /** Files of a new certificate for this machine's loopback addresses. */
  issue(name: string): TlsOptions;
}

export const authority = (): Authority => {
  const folder = temporaryFolder();
  const file = (name: string) => join(folder, name);
  const openssl = (...args: string[]) =>
    execFileSync("openssl", args, { stdio: ["ignore", "ignore", "pipe"] });
  const ca = file("ca.pem");
  openssl(...NEW, "-subj", "/CN=authority", "-keyout", file("ca.key"), "-out", ca);
  return {
    issue: (name) => {
      const [cert, key] = [file(`${name}.pem`), file(`${name}.key`)];
      const by = [
        "-CA",
        ca,
        "-CAkey",
        file("ca.key"),
        "-addext",
        "subjectAltName=IP:127.0.0.1,DNS:localhost",
      ];
      openssl(...NEW, "-subj", `/CN=${name}`, "-keyout", key, "-out", cert, ...by);
      return { cert, key, ca };
    },
  };
};
