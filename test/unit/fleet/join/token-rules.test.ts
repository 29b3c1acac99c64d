import test from 'ava';
import type { JoinRequest } from '../../../../fleet/join/join-messages.js';
import type { TokenRecord } from '../../../../schemas/fleet/token-record.js';
import { recordTokenUse, hashOf, findTokenProblem } from '../../../../schemas/fleet/token-rules.js';

const nowMs = Date.UTC(2027, 0, 1);
const record: TokenRecord = {
  hash: hashOf('secret'),
  isControl: false,
  untilMs: nowMs + 1,
  usesLeft: 1,
  usedBy: [],
};
const request: JoinRequest = { id: 'a1', secret: 'secret', machine: { name: 'm4', keys: {} }, knownFlags: [] };

test('a token is valid until it expires or is used up, and each rejection has its own message', (t) => {
  t.is(findTokenProblem(record, request, nowMs), undefined);
  t.regex(findTokenProblem(undefined, request, nowMs)!, /unknown token/);
  t.regex(findTokenProblem(record, { ...request, secret: 'guess' }, nowMs)!, /unknown token/);
  t.is(findTokenProblem(record, request, nowMs + 20 * 60_000), 'the token expired 20 min ago');
  t.is(
    findTokenProblem({ ...record, usesLeft: 0, usedBy: ['m3'] }, request, nowMs),
    'the token was already used by m3',
  );
});

test('a machine that got no response can retry with the same token', (t) => {
  const used = recordTokenUse(record, request.machine)!;
  t.like(used, { usesLeft: 0, usedBy: ['m4'] });
  t.is(findTokenProblem(used, request, nowMs), undefined);
  t.is(recordTokenUse(used, request.machine), undefined, 'a retry does not count as another use');
});

test('a different machine with the same name counts as another use, so it cannot displace the first', (t) => {
  const namesake = { ...request, machine: { name: 'm4', keys: { agent: { bus: 'UOTHER' } } } };
  const once = recordTokenUse({ ...record, replaces: 'm4' }, request.machine)!;
  t.is(findTokenProblem(once, namesake, nowMs), 'the token was already used by m4');
  t.is(recordTokenUse({ ...once, usesLeft: 5 }, namesake.machine)?.usesLeft, 4);
});

test('a token that was created while the clock was ahead does not stay usable for months', (t) => {
  const lasting = (days: number) => findTokenProblem({ ...record, untilMs: nowMs + days * 86_400_000 }, request, nowMs);
  t.is(lasting(7), undefined);
  t.regex(lasting(300)!, /clock was ahead/);
});
