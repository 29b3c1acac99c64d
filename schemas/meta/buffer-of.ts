/**
 * Returns a Buffer that shares the bytes' memory. Creating one costs a microsecond, so a Buffer is returned unchanged.
 */
export const bufferOf = (bytes: Uint8Array): Buffer =>
  bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
