import { SpecError } from "../../specs/language/spec-error.ts";
import { loadTlsCredentials, type TlsCredentials, type TlsOptions } from "../runtime/tcp/tls.ts";
import { withFlagErrors } from "./as-flags.ts";
import type { TlsFlags } from "./node-options.ts";

const TLS_FLAG_NAMES: TlsOptions = { cert: "tls-cert", key: "tls-key", ca: "tls-ca" };

/** @throws SpecError when one of the three is missing. */
export const parseTlsFlags = ({
  tlsCert: cert,
  tlsKey: key,
  tlsCa: ca,
}: TlsFlags): { readonly tls?: TlsOptions } => {
  if (cert !== undefined && key !== undefined && ca !== undefined)
    return { tls: { cert, key, ca } };
  const missing = Object.entries({ cert, key, ca }).flatMap(([part, file]) =>
    file === undefined ? [`--${TLS_FLAG_NAMES[part as keyof TlsOptions]}`] : [],
  );
  if (missing.length === 3) return {};
  throw new SpecError(
    `${missing.join(" and ")}: missing; --tls-cert, --tls-key and --tls-ca are given together`,
  );
};

/** @throws SpecError when one of them cannot be used, as well. */
export const loadTlsFiles = (flags: TlsFlags): TlsCredentials | undefined => {
  const { tls } = parseTlsFlags(flags);
  return tls && withFlagErrors(() => loadTlsCredentials(tls, TLS_FLAG_NAMES));
};
