/** The text in the bytes of a file or a body: UTF-8, or UTF-16 with a byte-order mark. */
import { yamlError } from './yaml-error.js';

/** They are all the same to YAML 1.1, which turns them into a line feed inside texts, too. */
const LINE_ENDS = /\r\n?|\u0085/g;
/** A file that was joined from others has such marks at the beginning of later lines. */
const BYTE_ORDER_MARKS = /^\ufeff/gm;
const REPLACEMENT = '\ufffd';

/** Every line ends with a line feed, and no byte-order mark is left. Throws YamlSyntaxError, with the line, for any other encoding. */
export function decodeText(bytes: Uint8Array): string {
  return decoded(bytes).replace(LINE_ENDS, '\n').replace(BYTE_ORDER_MARKS, '');
}

function decoded(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const text = new TextDecoder(encoding).decode(bytes);
    const line = text.slice(0, text.indexOf(REPLACEMENT)).split(/\r\n?|\n/).length;
    throw yamlError(line, `found bytes that are not ${encoding.toUpperCase()}: save the text as UTF-8`);
  }
}

function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}
