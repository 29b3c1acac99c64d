/**
 * Encodes plain data as MessagePack. msgpackr's record extension is disabled: records shared between peers would need
 * their own versioning, and would let a peer define shapes in this decoder. They would also save little, because most
 * of the traffic is API objects that are already serialized. Every message is therefore self-contained.
 */
import { addExtension, Packr, Unpackr } from 'msgpackr';
import { ExactNumber } from '../schemas/json/exact-number.js';
import { bufferOf } from '../schemas/meta/buffer-of.js';

/** The received bytes are not a valid bus message. */
export class MalformedMessageError extends Error {
  override readonly name = 'MalformedMessageError';
}

// These msgpackr extensions would let a peer construct values other than plain data: errors, sets, regular expressions,
// typed arrays, references, bundles and bigints.
const disallowedExtensions = [0x42, 0x62, 0x65, 0x69, 0x70, 0x73, 0x74, 0x78];
for (const type of disallowedExtensions) {
  const refuse = () => {
    throw new MalformedMessageError(`the message contains a value that is not plain data (extension ${type})`);
  };
  addExtension({ type, unpack: refuse } as unknown as Parameters<typeof addExtension>[0]);
}

// API objects that must keep every digit are sent as JSON. Any other ExactNumber is only used in calculations, so it is
// sent as a plain number.
addExtension({ Class: ExactNumber, write: Number } as unknown as Parameters<typeof addExtension>[0]);

// msgpackr's types lack `skipValues` and `useToJSON`. The latter is off because `toJSON` may be an ordinary data key.
const packr = new Packr({
  useRecords: false,
  structuredClone: false,
  skipValues: [undefined],
  useToJSON: false,
  writeFunction: () => {
    throw new TypeError('cannot encode a function');
  },
} as ConstructorParameters<typeof Packr>[0]);
// msgpackr honours record definitions in a message regardless of its options. It would store them in this array, so
// freezing the array makes such messages fail.
const structures: never[] = [];
const unpackr = new Unpackr({ structures, useRecords: false, mapsAsObjects: true, int64AsType: 'number' });
Object.freeze(structures);

/** Drops keys whose value is undefined and keeps byte arrays binary. Throws for functions and symbols. */
export function encode(value: unknown): Buffer {
  return packr.pack(value);
}

/** Encodes an array of items that are already encoded. */
export function joinEncoded(items: readonly Buffer[]): Buffer {
  const nulls = encode(items.map(() => null)); // The array's header, and one byte for each null.
  return Buffer.concat([nulls.subarray(0, nulls.length - items.length), ...items]);
}

/**
 * Byte arrays in the result are views into `bytes`, so copy any that are kept for long. Throws only
 * MalformedMessageError, whatever the input is.
 */
export function decode(bytes: Uint8Array): unknown {
  const source = bufferOf(bytes);
  try {
    return unpackr.unpack(source) as unknown;
  } catch (error) {
    if (error instanceof MalformedMessageError) throw error;
    throw new MalformedMessageError(`failed to decode the message: ${(error as Error).message}`);
  }
}
