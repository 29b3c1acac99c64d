import test from 'ava';
import { FrontendClaims } from '../../../../networking/services/frontend-claims.js';
import type { Frontend, FrontendKind } from '../../../../networking/services/frontends.js';

const front = (kind: FrontendKind, end: string, address = '192.0.2.1'): Frontend => ({
  kind,
  address,
  protocol: 'TCP',
  port: 80,
  ends: [{ address: end, port: 8_080 }],
  whenEmpty: 'refuse',
});

const targetsOf = (claims: FrontendClaims) =>
  claims.changes().map(({ before, after }) => [before?.ends[0]?.address, after?.ends[0]?.address]);

test('an external IP never overrides a cluster IP, whichever was claimed first', (t) => {
  const claims = new FrontendClaims();
  claims.put('a/thief', [front('externalIP', 'thief')]);
  claims.put('z/owner', [front('clusterIP', 'owner')]);
  t.deepEqual(targetsOf(claims), [[undefined, 'owner']]);
  claims.put('a/thief', [front('externalIP', 'other')]);
  t.deepEqual(targetsOf(claims), [['owner', 'owner']]);
  t.deepEqual(
    claims.claimsTo(front('clusterIP', '')).map(({ service }) => service),
    ['z/owner', 'a/thief'],
  );
});

test('equal claims resolve deterministically, and the next takes over when the winner is removed', (t) => {
  const claims = new FrontendClaims();
  claims.put('b/two', [front('externalIP', 'two')]);
  claims.put('a/one', [front('externalIP', 'one')]);
  t.deepEqual(targetsOf(claims), [[undefined, 'one']]);
  claims.put('a/one', []);
  t.deepEqual(targetsOf(claims), [['one', 'two']]);
  claims.put('b/two', []);
  t.deepEqual(targetsOf(claims), [['two', undefined]]);
  t.deepEqual([...claims.all()], []);
});

test('an address that is both a load balancer IP and an external IP keeps its source ranges', (t) => {
  const claims = new FrontendClaims();
  const ranged = { ...front('loadBalancer', 'one'), sources: ['192.0.2.0/24'] };
  claims.put('a/one', [ranged, front('externalIP', 'one')]);
  t.deepEqual(
    claims.changes().map(({ after }) => after?.sources),
    [['192.0.2.0/24']],
  );
});
