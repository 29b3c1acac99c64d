/** Escapes user-supplied strings for HAProxy's configuration, so that they are never interpreted. */

/** One word with any content except control characters. */
export const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;

/** Escapes text for a log format, where HAProxy would expand `%[…]`. */
export const plainFormat = (text: string): string => text.replaceAll('%', '%%');

/** One word: a log format that yields exactly this text. */
export const literalFormat = (text: string): string => quoted(plainFormat(text));

/** As the converter `hex` writes it. A pattern in this form cannot be mistaken for a flag or a brace. */
export const hexOf = (text: string): string => Buffer.from(text).toString('hex').toUpperCase();

/** Valid as the name of a backend or a server. */
export const isName = (text: string): boolean => /^[\w.:*-]+$/.test(text);

/** `address:port`, with IPv6 addresses in brackets. */
export const socketAddressText = (address: string, port: number): string =>
  `${address.includes(':') ? `[${address}]` : address}:${port}`;

/** The condition that a transaction variable is set. */
export const isSet = (variable: string): string => `{ var(txn.${variable}) -m found }`;

/** A rule that responds with one of the proxy's own errors. `reason` and `message` must not be user-supplied. */
export const errorResponseRule = (status: number, reason: string, message: string): string =>
  `http-request return status ${status} content-type text/plain string "${message}\\n" hdr x-troupe-edge ${reason}`;
