/** restic's encryption. A key has 32 bytes for encryption, and 32 for the MAC. */
import { createCipheriv, randomBytes } from 'node:crypto';

const BLOCK_BYTES = 16;

/** Encrypts or decrypts. */
const applyCipher = (key: Buffer, nonce: Buffer, bytes: Buffer): Buffer =>
  createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(bytes);

const littleEndian = (bytes: Buffer): bigint => BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`);

/** Poly1305-AES, which Node lacks. */
function macOf(key: Buffer, nonce: Buffer, message: Buffer): Buffer {
  const multiplier = littleEndian(key.subarray(48)) & 0x0ffffffc0ffffffc0ffffffc0fffffffn;
  let sum = 0n;
  for (let start = 0; start < message.length; start += BLOCK_BYTES) {
    const block = Buffer.concat([message.subarray(start, start + BLOCK_BYTES), Buffer.of(1)]);
    sum = ((sum + littleEndian(block)) * multiplier) % (2n ** 130n - 5n);
  }
  const pad = littleEndian(createCipheriv('aes-128-ecb', key.subarray(32, 48), null).update(nonce));
  return Buffer.from(((sum + pad) % 2n ** 128n).toString(16).padStart(32, '0'), 'hex').reverse();
}

/** Returns a nonce, the encrypted bytes, and their MAC. */
export function seal(key: Buffer, plain: Buffer): Buffer {
  const nonce = randomBytes(BLOCK_BYTES);
  const encrypted = applyCipher(key, nonce, plain);
  return Buffer.concat([nonce, encrypted, macOf(key, nonce, encrypted)]);
}

/** Does not check the MAC. */
export const unseal = (key: Buffer, sealed: Buffer): Buffer =>
  applyCipher(key, sealed.subarray(0, BLOCK_BYTES), sealed.subarray(BLOCK_BYTES, -BLOCK_BYTES));
