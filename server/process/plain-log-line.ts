// biome-ignore lint/suspicious/noControlCharactersInRegex: the escape character is the subject
const COLORS = /\x1b\[[0-9;]{0,40}m/g; // oxlint-disable-line no-control-regex

/** Drops colors and the carriage return that ends a terminal's lines. Shown as escapes, they make logs unreadable. */
export const plainLogLine = (text: string): string => text.replace(/\r$/, '').replace(COLORS, '');
