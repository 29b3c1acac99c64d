/** The port for randomness, which is seeded in the simulation. */
import { randomFillSync } from 'node:crypto';

export interface Random {
  /** In [0, 1). */
  next(): number;
  /** A v4 uuid. */
  uuid(): string;
  bytes(count: number): Uint8Array;
}

/** `count` characters of the alphabet that Kubernetes uses for generated names. */
export function nameSuffix(random: Random, count = 5): string {
  const alphabet = 'bcdfghjklmnpqrstvwxz2456789';
  let suffix = '';
  for (let i = 0; i < count; i++) suffix += alphabet[Math.floor(random.next() * alphabet.length)];
  return suffix;
}

const UUID_BYTES = 16;
/** The offset of each byte's two hex digits in a UUID string. */
const DIGITS_AT = [0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34];
const DIGITS = Buffer.from('0123456789abcdef');

export class SystemRandom implements Random {
  readonly #stock = new Uint8Array(128 * UUID_BYTES);
  #taken = this.#stock.length;
  readonly #text = Buffer.alloc(36, '-');

  next(): number {
    return Math.random();
  }

  /** Avoids randomUUID, whose result V8 stores as a 600-byte rope of twenty pieces. Every ask and write has a UUID. */
  uuid(): string {
    if (this.#taken === this.#stock.length) {
      randomFillSync(this.#stock);
      this.#taken = 0;
    }
    for (let i = 0; i < UUID_BYTES; i++) {
      const chance = this.#stock[this.#taken++]!;
      const byte = i === 6 ? 0x40 | (chance & 0x0f) : i === 8 ? 0x80 | (chance & 0x3f) : chance; // Version and variant.
      this.#text[DIGITS_AT[i]!] = DIGITS[byte >> 4]!;
      this.#text[DIGITS_AT[i]! + 1] = DIGITS[byte & 0x0f]!;
    }
    return this.#text.toString('latin1');
  }

  bytes(count: number): Uint8Array {
    return randomFillSync(new Uint8Array(count));
  }
}
