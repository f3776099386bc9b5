// Uses openssl to create a certificate authority for one test, and certificates that it signs.
import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { TlsOptions } from "../../../../impl/runtime/tcp/tls.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";

const NEW_CERTIFICATE_ARGS = [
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

interface IssueOptions {
  /** The organizational units of the subject. */
  readonly units?: readonly string[];
  /** The name of an earlier certificate that signs this one, and is sent along with it. */
  readonly by?: string;
  readonly extension?: string;
}

export interface Authority {
  /** Files of a new certificate for this machine's loopback addresses. */
  issue(name: string, options?: IssueOptions): TlsOptions;
}

export const createAuthority = (): Authority => {
  const folder = temporaryFolder();
  const file = (name: string) => join(folder, name);
  const openssl = (...args: string[]) =>
    execFileSync("openssl", args, { stdio: ["ignore", "ignore", "pipe"] });
  const ca = file("ca.pem");
  openssl(...NEW_CERTIFICATE_ARGS, "-subj", "/CN=authority", "-keyout", file("ca.key"), "-out", ca);
  return {
    issue: (name, { units = [], by: issuer = "ca", extension } = {}) => {
      const [cert, key] = [file(`${name}.pem`), file(`${name}.key`)];
      const by = [
        "-CA",
        file(`${issuer}.pem`),
        "-CAkey",
        file(`${issuer}.key`),
        ...(extension ? ["-addext", extension] : []),
        "-addext",
        "subjectAltName=IP:127.0.0.1,DNS:localhost",
      ];
      const subject = [`/CN=${name}`, ...units].join("/OU=");
      openssl(...NEW_CERTIFICATE_ARGS, "-subj", subject, "-keyout", key, "-out", cert, ...by);
      if (issuer !== "ca") appendFileSync(cert, readFileSync(file(`${issuer}.pem`)));
      return { cert, key, ca };
    },
  };
};
