const PRIVATE_KEY =
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)/g;
const CREDENTIALS = /(:\/\/|:)\S{0,512}@/g;

/** Removes private keys in PEM, and the passwords of URLs, from input that an error message repeats. */
export const redactSecrets = (text: string): string =>
  text.replace(PRIVATE_KEY, "(a private key)").replace(CREDENTIALS, "$1***@");
