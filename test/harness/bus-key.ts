/** Valid public NKeys without a private half, which would take tens of milliseconds each to generate. */
import { hash } from 'node:crypto';

const USER_PREFIX = 20 << 3;

/** The same seed gives the same key. */
export function busKeyOf(seed: string): string {
  const bytes = [USER_PREFIX, ...hash('sha256', seed, 'buffer')];
  let crc = 0;
  for (const byte of bytes) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit++) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  const bits = [...bytes, crc & 0xff, crc >> 8].map((byte) => byte.toString(2).padStart(8, '0')).join('');
  return bits.replace(/.{5}/g, (digit) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'[Number.parseInt(digit, 2)]!);
}
