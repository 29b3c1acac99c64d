/**
 * In advice, what is between backticks is a command that Troupe suggests. So users' text enters it in one of three ways:
 * `shellWord` within a command, and `nameInAdvice` or `messageInAdvice` outside. Pure, and shared with the dashboard.
 */

/** For a path, an image or another name. The escape is like those of control characters. */
export const nameInAdvice = (name: string): string => name.replaceAll('`', '\\x60');

/** For a message from a status, an Event or a program. It may quote commands, but Troupe cannot vouch for them. */
export const messageInAdvice = (message: string): string => message.replaceAll('`', '"');
