import test from 'ava';
import { Authenticator } from '../../../../gateway/access/authenticator.js';
import { CertificateValidity } from '../../../../gateway/access/certificate-validity.js';
import type { ApiRequest } from '../../../../gateway/api-request.js';
import { UnauthorizedError } from '../../../../schemas/errors.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const [MINUTE_MS, HOUR_MS] = [60_000, 3_600_000];

function start() {
  const clock = new ManualClock(Date.UTC(2026, 5, 1));
  let entry: any;
  const validity = new CertificateValidity(clock, () => entry);
  const authenticator = new Authenticator({ verify: (token) => ({ name: token, groups: [] }) }, validity);
  let version = 0;
  const refuse = (name: string, beforeMs: number | undefined) => {
    const refusedBefore = beforeMs === undefined ? undefined : new Date(beforeMs).toISOString();
    const data = { [name]: JSON.stringify({ name, groups: [], refusedBefore }) };
    entry = { uid: 'u', resourceVersion: String(++version), object: { data } };
  };
  /** Connects with a certificate that is issued now. */
  const connect = (name: string, groups: readonly string[] = [], lifeMs = HOUR_MS) => {
    const certificate = { fromMs: clock.now() - 5 * MINUTE_MS, untilMs: clock.now() + lifeMs };
    const identity = { name, groups, certificate };
    return async (headers = {}) => {
      const request = { headers, identity } as unknown as ApiRequest;
      const known = authenticator.known(request);
      const user = await authenticator.authenticate(request);
      sameUser(known, user);
      return user?.name;
    };
  };
  return { clock, refuse, connect, forget: () => (entry = undefined) };
}

/** The synchronous and asynchronous authentication paths must return the same user. */
function sameUser(known: object | undefined, user: object | undefined): void {
  if (known && known !== user) throw new Error('two answers');
}

const refused = { instanceOf: UnauthorizedError };

test('an open connection is no longer authenticated once its client certificate expires', async (t) => {
  const { clock, connect } = start();
  const jane = connect('jane', [], 10 * MINUTE_MS);
  t.is(await jane(), 'jane');
  await clock.advance(10 * MINUTE_MS - 1);
  t.is(await jane(), 'jane');
  await clock.advance(1);
  await t.throwsAsync(jane(), refused);
  t.is(await jane({ authorization: 'Bearer other' }), 'other');
});

test('a removed user is rejected on the next request, and accepted with a newer certificate', async (t) => {
  const { clock, refuse, connect, forget } = start();
  const [jane, john] = [connect('jane'), connect('john')];
  t.is(await jane(), 'jane');
  refuse('jane', clock.now() + 1000);
  await t.throwsAsync(jane(), refused);
  await t.throwsAsync(jane(), refused);
  t.is(await john(), 'john');
  await clock.advance(1000);
  const again = connect('jane');
  t.is(await again(), 'jane');
  await t.throwsAsync(jane(), refused);
  forget();
  t.is(await jane(), 'jane');
});

test('the administrator cannot be locked out by a ConfigMap', async (t) => {
  const { clock, refuse, connect } = start();
  const admin = connect('kubernetes-admin', ['system:masters']);
  refuse('kubernetes-admin', clock.now() + HOUR_MS);
  t.is(await admin(), 'kubernetes-admin');
});
