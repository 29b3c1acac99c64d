/** Paths as bytes, for trees with users' files. A name need not be UTF-8, and would not survive as a string. */
const SEPARATOR = Buffer.from('/');

export const joinBytes = (directory: string | Buffer, name: Buffer): Buffer =>
  Buffer.concat([Buffer.from(directory), SEPARATOR, name]);
