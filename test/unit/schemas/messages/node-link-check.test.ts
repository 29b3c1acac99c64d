import test from 'ava';
import { BadRequestError } from '../../../../schemas/errors.js';
import { validateUpMessage, type UpMethod, parseUpMethod } from '../../../../schemas/messages/node-link-check.js';
import { fc } from '../../../harness/fast-check.js';
import { goodMessages, spoiltMessages } from './up-messages.js';

test('valid agent messages pass unchanged, and unknown fields are dropped', (t) => {
  for (const [method, message] of Object.entries(goodMessages('node-a', 'u-1'))) {
    t.deepEqual(validateUpMessage(method as UpMethod, message) as unknown, message, method);
    t.deepEqual(validateUpMessage(method as UpMethod, { ...message, more: 1 }) as unknown, message, method);
  }
  const heartbeat = { incarnation: 'one', actor: { restarts: 0 }, desiredRevision: 0, storeGeneration: 0 };
  t.deepEqual(validateUpMessage('heartbeat', { ...heartbeat, status: undefined }), heartbeat);
});

test('only protocol methods are accepted as method names', (t) => {
  t.is(parseUpMethod('report'), 'report');
  for (const method of ['wake', 'stop', 'start', 'constructor', '__proto__', 'toString', ''])
    t.is(parseUpMethod(method), undefined, method);
});

test('names with slashes, oversized lists and wrong types are rejected with the field path', (t) => {
  const report = { namespace: 'default', name: 'web', uid: 'u-1', status: {} };
  const refusals: [UpMethod, unknown, RegExp][] = [
    ['podGone', { namespace: 'default', name: 'a/b', uid: 'u-1' }, /^podGone\.name /],
    ['getSecret', { namespace: '../x', name: 'a' }, /^getSecret\.namespace /],
    ['report', { reports: Array(2_000).fill(report) }, /^report\.reports must be a list of at most 1024 items$/],
    [
      'report',
      { reports: [{ ...report, status: { containerStatuses: 5 } }] },
      /^report\.reports\[0\]\.status is invalid: /,
    ],
    [
      'heartbeat',
      { incarnation: 'one', actor: { restarts: 0 }, desiredRevision: '3' },
      /^heartbeat\.desiredRevision must be a non-negative integer$/,
    ],
    ['register', { node: { metadata: {} }, incarnation: 'one' }, /^register\.node\.metadata\.name /],
  ];
  for (const [method, message, expected] of refusals)
    t.throws(() => validateUpMessage(method, message), { instanceOf: BadRequestError, message: expected });
});

test('a message with any one value replaced is either accepted or rejected as a BadRequest', async (t) => {
  await fc.assert(
    fc.property(spoiltMessages('node-a', 'u-1'), ({ method, message }) => {
      try {
        validateUpMessage(method as UpMethod, message);
      } catch (error) {
        if (!(error instanceof BadRequestError)) throw error;
      }
    }),
    { numRuns: 3_000 },
  );
  t.is(({} as { polluted?: number }).polluted, undefined);
});
