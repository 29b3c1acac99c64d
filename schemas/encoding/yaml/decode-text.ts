/** Decodes a file or request body as UTF-8, or as UTF-16 if it has a byte order mark. */
import { yamlError } from './yaml-error.js';

/** YAML 1.1 normalizes all of these to a line feed, including inside scalars. */
const LINE_ENDS = /\r\n?|\u0085/g;
/** Concatenated files can have byte order marks at the start of later lines. */
const BYTE_ORDER_MARKS = /^\ufeff/gm;
const REPLACEMENT = '\ufffd';

/**
 * Normalizes line breaks and removes byte order marks. Throws YamlSyntaxError, with the line, for an invalid encoding.
 */
export function decodeText(bytes: Uint8Array): string {
  return decodeBytes(bytes).replace(LINE_ENDS, '\n').replace(BYTE_ORDER_MARKS, '');
}

function decodeBytes(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const text = new TextDecoder(encoding).decode(bytes);
    const line = text.slice(0, text.indexOf(REPLACEMENT)).split(/\r\n?|\n/).length;
    throw yamlError(line, `invalid ${encoding.toUpperCase()} bytes: save the file as UTF-8`);
  }
}

function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}
