/** Tests that the checks of chaos runs detect the violations that they are meant to. */
import test from 'ava';
import { TypeHistory } from '../model/history.js';
import type { Answer, Json } from '../../../../harness/cluster/api-client.js';
import type { Operation } from './operation.js';
import { OperationCheck } from './operation-check.js';
import { Verdict } from './verdict.js';
import { WatchCheck } from './watch-check.js';

const key = 'load/a';
const put = (revision: number, op: string, tier = 'a') => ({
  revision,
  resourceVersion: String(revision),
  kind: 'put' as const,
  key,
  uid: 'u1',
  op,
  labels: { tier },
});

/** A history in which one object is created, updated and deleted, at revisions 1 to 3. */
function aHistory(): TypeHistory {
  const history = new TypeHistory('configmaps');
  history.append(put(1, 'one'));
  history.append(put(2, 'two', 'b'));
  history.append({ ...put(3, 'two', 'b'), kind: 'delete' });
  return history;
}

const answered = (code: number, body: Json = {}): Answer => ({ kind: 'answered', code, body, retryAfter: undefined });
const object = (revision: number, op: string) => ({
  metadata: { name: 'a', uid: 'u1', resourceVersion: String(revision) },
  data: { op },
});
const operation = (some: Partial<Operation>): Operation => ({
  verb: 'get',
  id: 'x',
  key,
  floor: 0,
  sentMs: 0,
  finishedMs: 0,
  answer: { kind: 'lost', why: '' },
  ...some,
});

function found(some: Partial<Operation>, history = aHistory()): string[] {
  const verdict = new Verdict();
  new OperationCheck(history, verdict).ended(operation(some));
  return verdict.violations.map(({ invariant }) => invariant);
}

test('responses that match the history are accepted', (t) => {
  t.deepEqual(found({ verb: 'create', id: 'one', answer: answered(201, object(1, 'one')) }), []);
  const seen = { resourceVersion: '1' };
  t.deepEqual(found({ verb: 'update', id: 'two', seen, floor: 1, answer: answered(200, object(2, 'two')) }), []);
  t.deepEqual(found({ verb: 'delete', floor: 2, answer: answered(200, { details: { uid: 'u1' } }) }), []);
  t.deepEqual(found({ floor: 1, answer: answered(200, object(1, 'one')) }), []);
  t.deepEqual(found({ floor: 2, answer: answered(404) }), []);
  t.deepEqual(found({ verb: 'create', id: 'two' }), [], 'a request without a response is not a violation');
});

test('an acknowledged write that is missing from the history is reported', (t) => {
  const lost = ['nothing acknowledged is lost'];
  t.deepEqual(found({ verb: 'create', id: 'three', answer: answered(201, object(4, 'three')) }), lost);
  t.deepEqual(found({ verb: 'patch', id: 'three', answer: answered(200, object(2, 'three')) }), lost);
  t.deepEqual(found({ verb: 'delete', floor: 3, answer: answered(200, { details: { uid: 'u1' } }) }), lost);
});

test('a rejected write that is in the history is reported', (t) => {
  const done = ['a rejected write is not committed'];
  t.deepEqual(found({ verb: 'patch', id: 'two', answer: { kind: 'refused', why: '' } }), done);
  t.deepEqual(found({ verb: 'create', id: 'one', floor: 1, answer: answered(409) }), done);
});

test('a duplicate write and a conditional update that ignores its resourceVersion are reported', (t) => {
  const twice = aHistory();
  twice.append({ ...put(4, 'one'), uid: 'u2' });
  t.deepEqual(found({ verb: 'patch', id: 'one' }, twice), ['a write happens at most once']);
  const seen = { resourceVersion: '7' };
  const update = found({ verb: 'update', id: 'two', seen, answer: answered(200, object(2, 'two')) });
  t.deepEqual(update, ['a conditional write follows the revision that it read']);
});

test('stale or wrong reads, a false 404, a 500, and a 503 without Retry-After are reported', (t) => {
  t.deepEqual(found({ floor: 2, answer: answered(200, object(1, 'one')) }), ['reads are not stale']);
  t.deepEqual(found({ verb: 'cached-get', floor: 2, answer: answered(200, object(1, 'one')) }), []);
  t.deepEqual(found({ answer: answered(200, object(1, 'two')) }), ['reads show what was committed']);
  const present = new TypeHistory('configmaps');
  present.append(put(1, 'one'));
  t.deepEqual(found({ floor: 1, answer: answered(404) }, present), ['a rejection matches the state at its time']);
  t.deepEqual(found({ answer: answered(500) }), ['clients see only errors that may be retried']);
  t.deepEqual(found({ answer: answered(503) }), ['retryable errors have Retry-After']);
});

test('a list that is stale or differs from the state at its revision is reported', (t) => {
  const listAt = (revision: number, items: Json[]) =>
    answered(200, { metadata: { resourceVersion: String(revision) }, items });
  t.deepEqual(found({ verb: 'list', key: 'load', floor: 2, answer: listAt(2, [object(2, 'two')]) }), []);
  const wrong = ['a list is the state at its revision'];
  t.deepEqual(found({ verb: 'list', key: 'load', answer: listAt(2, [object(1, 'one')]) }), wrong);
  t.deepEqual(found({ verb: 'list', key: 'load', answer: listAt(3, [object(2, 'two')]) }), wrong);
  t.deepEqual(found({ verb: 'list', key: 'load', floor: 2, answer: listAt(1, [object(1, 'one')]) }), [
    'reads are not stale',
  ]);
});

test('commits that no client requested are reported at the end', (t) => {
  const verdict = new Verdict();
  const check = new OperationCheck(aHistory(), verdict);
  check.began('one', key);
  check.complete();
  t.deepEqual(
    verdict.violations.map(({ detail }) => detail),
    ['op two', `${key} was deleted at 3, which no client requested`],
  );
});

const event = (type: string, revision: number) => ({ type, object: object(revision, '') });

function watched(events: readonly [string, number][], label?: readonly [string, string]): string[] {
  const verdict = new Verdict();
  const check = new WatchCheck({ name: 'w', ...(label && { label }) }, aHistory(), verdict);
  check.startsAfter('0');
  for (const [type, revision] of events) check.told(event(type, revision));
  check.advance();
  return verdict.violations.map(({ invariant }) => invariant);
}

test('gaps, duplicates and wrong events in a watch are reported, and a correct watch passes', (t) => {
  t.deepEqual(
    watched([
      ['ADDED', 1],
      ['MODIFIED', 2],
      ['DELETED', 3],
      ['BOOKMARK', 3],
    ]),
    [],
  );
  t.deepEqual(
    watched(
      [
        ['ADDED', 1],
        ['DELETED', 2],
      ],
      ['tier', 'a'],
    ),
    [],
    'the object no longer matches the selector',
  );
  t.deepEqual(
    watched([
      ['ADDED', 1],
      ['DELETED', 3],
    ]),
    ['a watch has no gap'],
  );
  t.deepEqual(
    watched([
      ['ADDED', 1],
      ['BOOKMARK', 2],
    ]),
    ['a watch has no gap'],
  );
  t.deepEqual(
    watched([
      ['ADDED', 1],
      ['ADDED', 1],
    ]),
    ['a watch never goes backwards'],
  );
  t.deepEqual(
    watched([
      ['ADDED', 1],
      ['ADDED', 2],
    ]),
    ['a watch shows what was committed'],
  );
});
