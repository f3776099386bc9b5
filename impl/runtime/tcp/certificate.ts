// Checks a certificate that OpenSSL has already verified: who issued it, which role it has, and
// which node it is for.
import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, PeerCertificate } from "node:tls";

const ROLES = ["node", "admin", "client"] as const;

/**
 * A caller's rights. A client sends commands and reads the status. An admin may also change the
 * members and take backups. A node may also act as a peer.
 */
export type Role = (typeof ROLES)[number];

/** A role is an organizational unit of the subject, such as `OU=quorate-client`. */
const ROLE_PREFIX = "quorate-";

/** What a trusted certificate says about its holder. */
export interface Holder {
  readonly role: Role;
  /** The common name of its subject. Only a certificate that is let in without a role has none. */
  readonly name?: string;
}

/** The holder of a certificate, or the reason why it is not trusted. */
export type CertificateCheck = Holder | { readonly why: string };

/** Returns a function that checks certificates against the authorities in the PEM text `ca`. */
export const createCertificateChecker = (
  ca: string,
  requireRoles: boolean,
): ((certificate: DetailedPeerCertificate) => CertificateCheck) => {
  const authorities = (
    ca.match(/-----BEGIN [A-Z0-9 ]*CERTIFICATE-----[^-]+-----END [^-]+-----/g) ?? []
  ).map((pem) => new X509Certificate(pem));
  return (certificate) => {
    try {
      const why = checkIssuers(certificate, authorities);
      return why === undefined ? readHolder(certificate, requireRoles) : { why };
    } catch {
      // The chain comes from the other side, and must not be able to stop this process.
      return { why: "its chain cannot be read" };
    }
  };
};

/** Explains that an action needs more than the role of the caller's certificate. */
export const describeMissingRole = (action: string, needed: Role, actual: Role): string =>
  `${action} needs a certificate with OU=${ROLE_PREFIX}${needed}, but this one has OU=${ROLE_PREFIX}${actual}`;

/**
 * Returns why a certificate does not let its holder act as this node, if it does not. Otherwise one
 * member could vote in the name of all others.
 */
export const checkNodeHolder = ({ role, name }: Holder, node: string): string | undefined => {
  if (role !== "node") return describeMissingRole("acting as a peer", "node", role);
  if (name === undefined || name === node) return undefined;
  return `acting as node ${JSON.stringify(node)} needs a certificate with that name as its CN, but this one has ${JSON.stringify(name)}`;
};

/** Reads the subject of a certificate, without checking who issued it. */
export const readHolder = (
  { subject }: PeerCertificate,
  requireRoles: boolean,
): CertificateCheck => {
  const units = [subject?.OU ?? []]
    .flat()
    .map((unit) => unit.toLowerCase())
    .filter((unit) => unit.startsWith(ROLE_PREFIX));
  if (units.length === 0 && !requireRoles) return { role: "node" };
  const role = ROLES.find((name) => units.length === 1 && units[0] === ROLE_PREFIX + name);
  if (role) return { role, name: String(subject.CN ?? "") };
  const expected = ROLES.map((name) => `OU=${ROLE_PREFIX}${name}`).join(", ");
  return { why: `its subject must have exactly one of ${expected}` };
};

/**
 * Rejects a chain through a leaf. `openssl req -x509` marks every certificate as CA:TRUE by default,
 * so that mark does not show that a certificate was meant to issue others. A real intermediate also
 * has a key usage (RFC 5280, section 4.2.1.3), or is listed among the authorities.
 *
 * Node.js reports the chain as it was sent, not as it was verified, so each signature is checked.
 */
const checkIssuers = (
  leaf: DetailedPeerCertificate,
  authorities: readonly X509Certificate[],
): string | undefined => {
  for (let current = leaf; ; current = current.issuerCertificate) {
    const certificate = new X509Certificate(current.raw);
    if (authorities.some(({ publicKey }) => certificate.verify(publicKey))) return undefined;
    const next: DetailedPeerCertificate | undefined = current.issuerCertificate;
    const issuer = next && next !== current ? new X509Certificate(next.raw) : undefined;
    if (!issuer || !certificate.verify(issuer.publicKey))
      return "its chain does not lead to a trusted authority";
    // `ca` is false if there is a key usage that does not include keyCertSign.
    if (!issuer.ca || !hasKeyUsage(issuer.raw))
      return (
        `it was issued by ${JSON.stringify(issuer.subject)}, which is not an authority; ` +
        "an intermediate needs keyUsage=keyCertSign, or must be in the CA file"
      );
  }
};

const EXTENSIONS_TAG = 0xa3;
/** The object identifier 2.5.29.15. */
const KEY_USAGE_OID = Buffer.from([0x55, 0x1d, 0x0f]);

/** Node.js exposes only the extended key usage, so this reads the extensions from the DER bytes. */
const hasKeyUsage = (der: Buffer): boolean => {
  const [certificate] = readElements(der);
  const [signedPart] = readElements(certificate.content);
  const wrapper = readElements(signedPart.content).find(({ tag }) => tag === EXTENSIONS_TAG);
  if (!wrapper) return false;
  const [extensions] = readElements(wrapper.content);
  return readElements(extensions.content).some(({ content }) =>
    readElements(content)[0].content.equals(KEY_USAGE_OID),
  );
};

/** Splits DER bytes into their top-level elements. */
const readElements = (bytes: Buffer): { tag: number; content: Buffer }[] => {
  const elements = [];
  for (let at = 0; at < bytes.length; ) {
    const lengthBytes = bytes[at + 1] < 0x80 ? 0 : bytes[at + 1] - 0x80;
    const length = lengthBytes === 0 ? bytes[at + 1] : bytes.readUIntBE(at + 2, lengthBytes);
    const start = at + 2 + lengthBytes;
    elements.push({ tag: bytes[at], content: bytes.subarray(start, start + length) });
    at = start + length;
  }
  return elements;
};
