/** Converts between text and the base64 of its UTF-8, as a Secret has it. Pure. */

/** The text, or the number of bytes if they are not UTF-8. */
export function decodeBase64(base64: string): string | number {
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    return bytes.length;
  }
}

export function encodeBase64(text: string): string {
  return btoa(Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join(''));
}
