/**
 * Counts quotes 16 bytes at a time with SIMD instructions, which only WebAssembly offers. The same loop in JavaScript
 * is ten times slower.
 */
import { api } from '../limits.js';

const [quote, backslash] = [0x22, 0x5c];
const pageBytes = 65_536;
const blockBytes = 16;
const pages = Math.ceil((api.requestBytesMax + blockBytes) / pageBytes);

/** Counts the unescaped quotes in JSON, which delimit keys and strings. The result is meaningless for invalid JSON. */
export function countQuotes(bytes: Uint8Array): number {
  counter ??= startCounter();
  const { memory, count } = counter;
  if (bytes.length + blockBytes > memory.length) return countSlowly(bytes);
  memory.set(bytes);
  memory.fill(0, bytes.length, bytes.length + blockBytes); // Clears what an earlier body left in the last block.
  return count(bytes.length);
}

interface Counter {
  memory: Uint8Array;
  count: (length: number) => number;
}

let counter: Counter | undefined;

/** If the module cannot reserve its address space, returns a counter without memory, which selects the slow path. */
function startCounter(): Counter {
  try {
    const { exports } = new WebAssembly.Instance(new WebAssembly.Module(assembleModule()));
    return { memory: new Uint8Array(exports.memory.buffer), count: exports.count };
  } catch {
    return { memory: new Uint8Array(0), count: () => Number.NaN };
  }
}

/** The parts of the WebAssembly API used here. Node's type declarations lack it. */
declare const WebAssembly: {
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object) => { exports: { memory: { buffer: ArrayBuffer }; count: Counter['count'] } };
};

function countSlowly(bytes: Uint8Array): number {
  let quotes = 0;
  for (let at = 0; at < bytes.length; at++) {
    if (bytes[at] === backslash) at++;
    else if (bytes[at] === quote) quotes++;
  }
  return quotes;
}

/** Assembles the module, which exports its input `memory` and the function `count(length)`. */
function assembleModule(): Uint8Array {
  const type = section(1, [1, 0x60, 1, i32, 1, i32]);
  const functions = section(3, [1, 0]);
  const memory = section(5, [1, 0, ...encodeUnsigned(pages)]);
  const exported = section(7, [2, ...encodeName('count'), 0, 0, ...encodeName('memory'), 2, 0]);
  const body = [2, 6, i32, 1, v128, ...countBlocks()];
  const code = section(10, [1, ...encodeUnsigned(body.length), ...body]);
  return new Uint8Array([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0, ...type, ...functions, ...memory, ...exported, ...code]);
}

const [i32, v128] = [0x7f, 0x7b];
const [length, at, count, quotes, escapes, carry, escaped, block] = [0, 1, 2, 3, 4, 5, 6, 7]; // Indexes of the locals.

/**
 * Bit i of `quotes` or `escapes` is set if byte i of the block is a quote or a backslash. From left to right, each
 * backslash escapes the following byte. `carry` is 1 if that byte is the first of the next block.
 */
function countBlocks(): number[] {
  return [
    loop,
    [...get(at), ...load, ...tee(block), ...bitsOf(quote), ...set(quotes)],
    [...get(block), ...bitsOf(backslash), ...tee(escapes), ...get(carry), or],
    [...when, ...dropEscaped(), end],
    [...get(count), ...get(quotes), ones, add, ...set(count)],
    [...get(at), ...constant(blockBytes), add, ...tee(at), ...get(length), less, branchIf, 0],
    [end, ...get(count), end],
  ].flat();
}

function dropEscaped(): number[] {
  return [
    [...without(quotes, carry), ...without(escapes, carry), ...constant(0), ...set(carry)],
    [...outer, ...loop, ...get(escapes), isZero, branchIf, 1],
    // The bit after the lowest set bit.
    [...constant(0), ...get(escapes), subtract, ...get(escapes), and, ...constant(1), shiftLeft, ...set(escaped)],
    [...get(escapes), ...constant(1), subtract, ...get(escapes), and, ...set(escapes)],
    [...without(quotes, escaped), ...without(escapes, escaped)],
    [...get(escaped), ...constant(blockBytes), shiftRight, ...set(carry)],
    [branch, 0, end, end],
  ].flat();
}

const outer = [0x02, 0x40];
const loop = [0x03, 0x40];
const when = [0x04, 0x40];
const [end, branch, branchIf] = [0x0b, 0x0c, 0x0d];
const [isZero, less, ones, add, subtract] = [0x45, 0x48, 0x69, 0x6a, 0x6b];
const [and, or, xor, shiftLeft, shiftRight] = [0x71, 0x72, 0x73, 0x74, 0x76];
const load = [0xfd, 0, 0, 0];
const get = (variable: number): number[] => [0x20, variable];
const set = (variable: number): number[] => [0x21, variable];
const tee = (variable: number): number[] => [0x22, variable];
const constant = (value: number): number[] => [0x41, value & 0x7f]; // From -64 to 63.
const without = (bits: number, dropped: number): number[] =>
  [get(bits), get(dropped), constant(-1), [xor, and], set(bits)].flat();

/** Compares each byte of the block with `byte`, and yields a bitmask of the results. */
const bitsOf = (byte: number): number[] => {
  const bytes = Array.from({ length: blockBytes }, () => byte);
  return [0xfd, 0x0c, ...bytes, 0xfd, 0x23, 0xfd, 0x64];
};

const section = (id: number, bytes: readonly number[]): number[] => [id, ...encodeUnsigned(bytes.length), ...bytes];
const encodeName = (name: string): number[] => [name.length, ...Buffer.from(name)];

function encodeUnsigned(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...encodeUnsigned(value >>> 7)];
}
