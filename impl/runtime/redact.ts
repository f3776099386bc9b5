// Keeps secrets out of error messages that quote the user's input.

const PRIVATE_KEY =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g;
const CREDENTIALS = /(:\/\/|:)\S{0,512}@/g;

/** Removes PEM private keys and the passwords of URLs. */
export const redactSecrets = (text: string): string =>
  text.replace(PRIVATE_KEY, "(a private key)").replace(CREDENTIALS, "$1***@");
