import { types } from 'node:util';
import test from 'ava';
import { Packr } from 'msgpackr';
import { AnswerLostError, AskTimeoutError, NoResponderError } from '../../../bus/bus.js';
import { decode, encode, MalformedMessageError } from '../../../bus/codec.js';
import { decodeError, encodeError } from '../../../bus/error-record.js';
import * as errors from '../../../schemas/errors.js';
import { ExactNumber } from '../../../schemas/json/exact-number.js';
import { fc } from '../../harness/fast-check.js';

const about = { group: 'apps', resource: 'deployments', name: 'web' };

const refusals: readonly errors.StatusError[] = [
  new errors.BadRequestError('no such field'),
  new errors.UnauthorizedError(),
  new errors.ForbiddenError(about, 'exceeded quota', [{ reason: 'r', message: 'm', field: 'f' }]),
  new errors.NotFoundError(about),
  new errors.AlreadyExistsError(about),
  new errors.GeneratedNameError(new errors.AlreadyExistsError(about)),
  new errors.ConflictError(about),
  new errors.GoneError('too old resource version: 1 (2)'),
  new errors.InvalidError({ group: 'apps', kind: 'Deployment', name: 'web' }, [
    { reason: 'FieldValueRequired', field: 'spec.selector', message: 'Required value' },
  ]),
  new errors.TooManyRequestsError('busy', 3),
  new errors.RequestEntityTooLargeError('limit is 3'),
  new errors.InternalError('oh'),
  new errors.ServiceUnavailableError('nobody serves'),
  new errors.TimeoutError('unknown'),
  new errors.StatusError(418, 'Teapot', 'short and stout'),
];

const overTheWire = (error: Error): Error => decodeError(decode(encode(encodeError(error))));

test('each StatusError keeps its class and Status across encoding', (t) => {
  for (const refusal of refusals) {
    const got = overTheWire(refusal);
    t.is(Object.getPrototypeOf(got), Object.getPrototypeOf(refusal));
    t.is(got.name, refusal.name);
    t.deepEqual((got as errors.StatusError).toStatus(), refusal.toStatus());
    t.true(types.isNativeError(got));
  }
});

test('every StatusError class is covered by the encoding test', (t) => {
  const classes = Object.values(errors).filter((value) => typeof value === 'function');
  const covered = new Set(refusals.map((refusal) => refusal.constructor));
  t.deepEqual(
    classes.filter((found) => !covered.has(found)).map(({ name }) => name),
    [],
  );
});

test('an unregistered subclass is decoded as a StatusError', (t) => {
  class OddError extends errors.StatusError {}
  const got = overTheWire(new OddError(409, 'Odd', 'odd', { name: 'x' }));
  t.is(Object.getPrototypeOf(got), errors.StatusError.prototype);
  t.deepEqual((got as errors.StatusError).details, { name: 'x' });
});

test('bus errors and plain errors keep their class and message', (t) => {
  for (const error of [new AnswerLostError('a'), new NoResponderError('b'), new AskTimeoutError('c'), new Error('d')]) {
    const got = overTheWire(error);
    t.is(got.constructor, error.constructor);
    t.is(got.message, error.message);
  }
});

test('plain data survives a round trip', async (t) => {
  const value = fc.letrec((tie) => ({
    any: fc.oneof(
      { maxDepth: 4 },
      fc.string({ unit: 'grapheme' }),
      fc.integer(),
      fc.maxSafeInteger(),
      // −0 is 0 in JSON, as in everything that API objects hold.
      fc.double({ noNaN: true }).map((number) => number + 0),
      fc.boolean(),
      fc.constant(null),
      fc.uint8Array({ maxLength: 40 }).map((bytes) => Buffer.from(bytes)),
      fc.array(tie('any'), { maxLength: 20 }),
      fc.dictionary(
        fc.string({ maxLength: 12 }).filter((key) => key !== '__proto__'),
        tie('any'),
        { noNullPrototype: true },
      ),
    ),
  })).any;
  await fc.assert(fc.property(value, (data) => void t.deepEqual(decode(encode(data)), data)));
});

test('undefined properties are dropped, undefined round-trips, and keys may be named like methods', (t) => {
  t.deepEqual(decode(encode({ a: 1, b: undefined, c: [undefined] })), { a: 1, c: [undefined] });
  t.is(decode(encode(undefined)), undefined);
  const odd = { toJSON: 'x', constructor: 'y', hasOwnProperty: 'z' };
  t.deepEqual(decode(encode(odd)), odd);
});

test('an ExactNumber is decoded as the nearest double', (t) => {
  t.deepEqual(decode(encode({ a: [new ExactNumber('9223372036854775807')] })), { a: [2 ** 63] });
});

test('byte arrays round-trip, including views of a larger buffer', (t) => {
  const part = new Uint8Array(Buffer.from('0123456789').buffer, 0, 4);
  const got = decode(encode({ part })) as { part: Uint8Array };
  t.true(Buffer.isBuffer(got.part));
  t.deepEqual([...got.part], [...part]);
});

test('malformed input only ever causes a MalformedMessageError', async (t) => {
  const refusedAs = (bytes: Uint8Array) => {
    try {
      decode(bytes);
    } catch (error) {
      if (!(error instanceof MalformedMessageError)) throw error;
    }
  };
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      refusedAs(bytes);
    }),
    { numRuns: 5_000 },
  );
  const message = encode({ list: [1, 'two', { three: Buffer.alloc(300) }], more: 'x'.repeat(300) });
  await fc.assert(
    fc.property(fc.nat(message.length - 1), fc.nat(255), (at, byte) => {
      const bent = Buffer.from(message);
      bent[at] = byte;
      refusedAs(bent);
    }),
    { numRuns: 5_000 },
  );
  for (let length = 0; length < message.length; length++)
    t.throws(() => decode(message.subarray(0, length)), { instanceOf: MalformedMessageError });
  t.deepEqual(decode(encode(['still', 'works'])), ['still', 'works']);
});

test('an excessively nested message is rejected', (t) => {
  t.throws(() => decode(Buffer.alloc(1_000_000, 0x91)), { instanceOf: MalformedMessageError });
});

test('records, sets, regular expressions, errors and references are rejected', (t) => {
  const records = new Packr({ useRecords: true });
  const clones = new Packr({ useRecords: false, structuredClone: true, moreTypes: true } as object);
  const shared = { a: 1 };
  const messages = [
    records.pack([{ a: 1 }, { a: 2 }]),
    clones.pack(new Set([1])),
    clones.pack(/a+/),
    clones.pack(new Error('x')),
    clones.pack([shared, shared]),
    clones.pack(new Float64Array(2)),
  ];
  for (const bytes of messages) t.throws(() => decode(bytes), { instanceOf: MalformedMessageError });
});
