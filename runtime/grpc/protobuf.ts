/**
 * Encodes and decodes the subset of the protobuf wire format (https://protobuf.dev/programming-guides/encoding/) that
 * container runtimes and plugins use. A message is described by a table of fields, from which its TypeScript type is
 * inferred. Absent fields decode as undefined, and unknown fields are skipped.
 */
import { bufferOf } from '../../schemas/meta/buffer-of.js';
import { wire, WireError, WireReader } from '../../schemas/encoding/protobuf/wire-reader.js';

/** A varint, or bytes. */
type Raw = bigint | Buffer;

/** The codec for values of one type. */
interface FieldType<T> {
  write(value: T): readonly Raw[];
  /** `before` is the value accumulated from earlier occurrences of the field. */
  read(raw: Raw, before: T | undefined): T;
}

export type Fields = Readonly<Record<string, readonly [number: number, type: FieldType<any>]>>;

export type Message<F extends Fields> = {
  readonly [K in keyof F]?: F[K][1] extends FieldType<infer T> ? T | undefined : never;
};

const bytesOf = (raw: Raw): Buffer => {
  if (typeof raw !== 'bigint') return raw;
  throw new WireError('invalid protobuf field: expected bytes, got a number');
};

const numberOf = (raw: Raw): bigint => {
  if (typeof raw === 'bigint') return raw;
  throw new WireError('invalid protobuf field: expected a number, got bytes');
};

export const text: FieldType<string> = {
  write: (value) => [Buffer.from(value)],
  read: (raw) => bytesOf(raw).toString(),
};

export const bytes: FieldType<Buffer> = {
  write: (value) => [value],
  read: (raw) => bytesOf(raw),
};

export const flag: FieldType<boolean> = {
  write: (value) => [value ? 1n : 0n],
  read: (raw) => numberOf(raw) !== 0n,
};

/** int32, int64 and enums. Loses precision beyond 2^53. */
export const whole: FieldType<number> = {
  write: (value) => [BigInt.asUintN(64, BigInt(value))],
  read: (raw) => Number(BigInt.asIntN(64, numberOf(raw))),
};

export const message = <F extends Fields>(fields: F): FieldType<Message<F>> => ({
  write: (value) => [encode(fields, value)],
  read: (raw) => decode(fields, bytesOf(raw)),
});

/** A repeated number. It is written unpacked, which every parser accepts, and read in both encodings. */
export const wholes: FieldType<readonly number[]> = {
  write: (values) => values.flatMap((value) => whole.write(value)),
  read(raw, before = []) {
    if (typeof raw === 'bigint') return [...before, whole.read(raw, undefined)];
    const values = [...before];
    for (const reader = new WireReader(raw); !reader.isAtEnd;) values.push(Number(reader.int64()));
    return values;
  },
};

/** A repeated field of anything but numbers. */
export const list = <T>(item: FieldType<T>): FieldType<readonly T[]> => ({
  write: (values) => values.flatMap((value) => item.write(value)),
  read: (raw, before = []) => [...before, item.read(raw, undefined)],
});

/** `missing` is the default for an entry without a value. */
const map = <T>(type: FieldType<T>, missing: T): FieldType<Readonly<Record<string, T>>> => {
  const entry = { key: [1, text], value: [2, type] } as const;
  return {
    write: (values) => Object.entries(values).map(([key, value]) => encode(entry, { key, value })),
    read(raw, before = {}) {
      const { key = '', value = missing } = decode(entry, bytesOf(raw));
      return { ...before, [key]: value };
    },
  };
};

export const textMap = map(text, '');
export const bytesMap = map(bytes, Buffer.alloc(0));

function varint(value: bigint): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  bytes.push(Number(rest));
  return Buffer.from(bytes);
}

export function encode<F extends Fields>(fields: F, value: Message<F>): Buffer {
  const parts: Buffer[] = [];
  for (const [name, [number, type]] of Object.entries(fields)) {
    const given: unknown = value[name];
    if (given === undefined) continue;
    for (const raw of type.write(given)) {
      const isNumber = typeof raw === 'bigint';
      parts.push(varint(BigInt(number * 8 + (isNumber ? wire.varint : wire.bytes))));
      if (isNumber) parts.push(varint(raw));
      else parts.push(varint(BigInt(raw.length)), raw);
    }
  }
  return Buffer.concat(parts);
}

type FieldIndex = ReadonlyMap<number, { readonly name: string; readonly type: FieldType<unknown> }>;
const indexes = new WeakMap<Fields, FieldIndex>();

function indexOf(fields: Fields): FieldIndex {
  const known = indexes.get(fields);
  if (known) return known;
  const index = new Map(Object.entries(fields).map(([name, [number, type]]) => [number, { name, type }]));
  indexes.set(fields, index);
  return index;
}

/** Throws WireError for malformed input. */
export function decode<F extends Fields>(fields: F, bytes: Buffer): Message<F> {
  const byNumber = indexOf(fields);
  const values: Record<string, unknown> = {};
  const reader = new WireReader(bytes);
  while (!reader.isAtEnd) {
    const { number, type } = reader.tag('message');
    const field = byNumber.get(number);
    if (!field || (type !== wire.varint && type !== wire.bytes)) {
      reader.skip(type);
      continue;
    }
    const raw = type === wire.varint ? BigInt(reader.int64()) : bufferOf(reader.bytes());
    values[field.name] = field.type.read(raw, values[field.name]);
  }
  return values as Message<F>;
}
