/**
 * Checks the user-supplied strings in a routing table (routing-table.ts). They are written to the proxy's
 * configuration, where a space or a line break would start a new argument or directive.
 */

/** Printable ASCII without spaces. A leading `#` is excluded, because it would start a comment. */
export const isToken = (text: string): boolean => /^[!-"$-~][!-~]*$/.test(text);

/** Printable ASCII, including spaces. */
export const isLine = (text: string): boolean => /^[ -~]*$/.test(text);

/** A lower-case hostname, optionally starting with `*.`. */
export const isHostName = (text: string): boolean =>
  /^(?:\*\.)?[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*$/.test(text);

/** The name of a header or cookie (RFC 9110, token). */
export const isFieldName = (text: string): boolean => /^[\w!#$%&'*+.^`|~-]+$/.test(text);
