/** Which texts of users the edge takes (edge-table.ts). They end up in a proxy's files, where a blank or a line break would begin something else. */

/** Printable ASCII without blanks. A leading `#` would make a comment of it. */
export const isToken = (text: string): boolean => /^[!-"$-~][!-~]*$/.test(text);

/** Printable ASCII, blanks included. */
export const isLine = (text: string): boolean => /^[ -~]*$/.test(text);

/** In lower case; `*.` may begin it. */
export const isHostName = (text: string): boolean =>
  /^(?:\*\.)?[a-z0-9](?:[a-z0-9-]*[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]*[a-z0-9])?)*$/.test(text);

/** The name of a header or cookie (RFC 9110, token). */
export const isFieldName = (text: string): boolean => /^[\w!#$%&'*+.^`|~-]+$/.test(text);
