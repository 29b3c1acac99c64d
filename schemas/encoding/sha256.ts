/** SHA-256 for object names in browsers, whose own is asynchronous. Elsewhere, use `node:crypto`. */
type State = [number, number, number, number, number, number, number, number];

const PRIMES: number[] = [];
for (let number = 2; PRIMES.length < 64; number++) if (PRIMES.every((prime) => number % prime)) PRIMES.push(number);

const fractionOf = (root: number): number => ((root % 1) * 2 ** 32) | 0;
const rotate = (word: number, bits: number): number => (word >>> bits) | (word << (32 - bits));

function compress(state: State, block: DataView): State {
  const words = Int32Array.from(PRIMES, (_, index) => (index < 16 ? block.getInt32(index * 4) : 0));
  for (let index = 16; index < 64; index++) {
    const [x, y] = [words[index - 15]!, words[index - 2]!];
    const mixed = (rotate(x, 7) ^ rotate(x, 18) ^ (x >>> 3)) + (rotate(y, 17) ^ rotate(y, 19) ^ (y >>> 10));
    words[index] = words[index - 16]! + words[index - 7]! + mixed;
  }
  const last = words.reduce<State>(([a, b, c, d, e, f, g, h], word, index) => {
    const constant = fractionOf(Math.cbrt(PRIMES[index]!));
    const first = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + ((e & f) ^ (~e & g)) + constant + word;
    const second = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    return [(first + second) | 0, a, b, c, (d + first) | 0, e, f, g];
  }, state);
  return state.map((word, index) => (word + last[index]!) | 0) as State;
}

export function sha256Hex(text: string): string {
  const bytes = new TextEncoder().encode(text);
  const padded = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64);
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  new DataView(padded.buffer).setBigUint64(padded.length - 8, BigInt(bytes.length * 8));
  let state = PRIMES.slice(0, 8).map((prime) => fractionOf(Math.sqrt(prime))) as State;
  for (let start = 0; start < padded.length; start += 64) state = compress(state, new DataView(padded.buffer, start));
  return state.map((word) => (word >>> 0).toString(16).padStart(8, '0')).join('');
}
