import test from 'ava';
import type { TLSSocket } from 'node:tls';
import { UNIDENTIFIED } from '../../../../gateway/access/user.js';
import { identityOf } from '../../../../gateway/http/client-identity.js';

const UID = '1.3.6.1.4.1.57683.2';

/** The identity of a connection whose client certificate has this subject. */
const identity = (subject: object | undefined, authorized = true) => {
  const dates = { valid_from: 'Jan  1 00:00:00 2026 GMT', valid_to: 'Jan  1 00:00:00 2027 GMT' };
  const getPeerCertificate = () => ({ subject, fingerprint256: 'AB:CD', ...dates });
  return identityOf({ authorized, getPeerCertificate } as unknown as TLSSocket, { caPem: '' });
};

test('a client certificate provides the user, groups and UID', (t) => {
  t.like(identity({ CN: 'jane', O: ['dev', 'ops'], [UID]: '7' }), {
    name: 'jane',
    groups: ['dev', 'ops'],
    uid: '7',
    extra: { 'authentication.kubernetes.io/credential-id': ['X509SHA256=abcd'] },
  });
  t.like(identity({ CN: 'jane' }), { name: 'jane', uid: undefined });
  t.is(identity({ CN: 'jane', [UID]: ['7', '8'] }), UNIDENTIFIED, 'two UIDs are rejected');
  t.is(identity({ CN: 'jane', [UID]: '' }), UNIDENTIFIED);
  t.is(identity({ CN: 'jane' }, false), UNIDENTIFIED);
  t.is(identity(undefined, false), undefined, 'no certificate was presented');
});
