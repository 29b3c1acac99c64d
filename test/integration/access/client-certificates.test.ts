/** Client certificates that must not authenticate their holder, tested over real TLS. */
import { randomBytes } from 'node:crypto';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { type CertificateRequest, makeCertificate } from '../../../gateway/access/certificate.js';
import { TrustedProxies } from '../../../gateway/access/trusted-proxies.js';
import { GatewayServer } from '../../../gateway/gateway-server.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { startStage } from '../../harness/stage/stage.js';
import { gatewayOptions } from '../../harness/stage/on-stage.js';

const HOUR_MS = 3_600_000;
const WHO = '/apis/authentication.k8s.io/v1/selfsubjectreviews';

const made = (more: Partial<CertificateRequest>, issuer?: ReturnType<typeof makeCertificate>) => {
  const dates = { notBeforeMs: Date.now() - HOUR_MS, notAfterMs: Date.now() + HOUR_MS };
  return makeCertificate({ commonName: 'jane', use: 'client', serial: randomBytes(16), ...dates, ...more }, issuer);
};
const anAuthority = () => made({ commonName: 'troupe-ca', use: 'ca' });

async function start(t: ExecutionContext, proxies?: TrustedProxies) {
  const { controlPlane } = await startStage();
  const ca = anAuthority();
  const own = made({ commonName: 'server', use: 'server', addresses: ['127.0.0.1'] }, ca);
  const options = {
    ...gatewayOptions(controlPlane),
    clock: new SystemClock(),
    anonymous: proxies && { isEnabled: true },
  };
  const server = new GatewayServer(options, { ...own, caPem: ca.certificatePem, proxies });
  const port = await server.start('127.0.0.1', 0);
  t.teardown(() => server.stop());
  /**
   * Returns a function whose calls share one connection. Each reports the authenticated user, or the status of the
   * rejection.
   */
  const connect = (shown?: ReturnType<typeof makeCertificate>) => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    t.teardown(() => agent.destroy());
    const tls = { ca: ca.certificatePem, cert: shown?.certificatePem, key: shown?.keyPem, agent };
    return async (more: Record<string, string | string[]> = {}) => {
      const headers = { 'content-type': 'application/json', ...more };
      const sent = request(`https://127.0.0.1:${port}${WHO}`, { ...tls, method: 'POST', headers });
      const answer = new Promise<{ status: number; body: string }>((resolve, reject) => {
        sent.on('error', reject);
        sent.on('response', (got) => {
          text(got).then((body) => resolve({ status: got.statusCode!, body }), reject);
        });
      });
      sent.end('{}');
      const { status, body } = await answer;
      const user = status === 201 ? JSON.parse(body).status.userInfo : undefined;
      const who: string | number = user?.username ?? status;
      return { who, user, isReused: sent.reusedSocket };
    };
  };
  return { ca, connect };
}

test('only a currently valid client certificate signed by the cluster authenticates a user', async (t) => {
  const { ca, connect } = await start(t);
  const who = async (certificate: ReturnType<typeof makeCertificate>) => (await connect(certificate)()).who;
  t.is(await who(made({}, ca)), 'jane');
  t.is(await who(made({ notAfterMs: Date.now() - 1000 }, ca)), 401, 'expired');
  t.is(await who(made({ notBeforeMs: Date.now() + 60_000 }, ca)), 401, 'not yet valid');
  t.is(await who(made({}, anAuthority())), 401, 'signed by another CA with the same name');
  t.is(await who(made({})), 401, 'self-signed');
  t.is(await who(made({ use: 'server' }, ca)), 401, 'a server certificate');
  const between = made({ organizations: ['system:masters'] }, ca);
  t.is(await who(made({}, between)), 401, 'signed by a client');
});

test('an open connection is rejected once its certificate has expired', async (t) => {
  const { ca, connect } = await start(t);
  const notAfterMs = (Math.floor(Date.now() / 1000) + 10) * 1000;
  const ask = connect(made({ notAfterMs }, ca));
  t.like(await ask(), { who: 'jane', isReused: false });
  await pause(notAfterMs - Date.now() + 50);
  t.like(await ask(), { who: 401, isReused: true });
});

const NAMING = {
  user: ['x-remote-user'],
  uid: ['x-remote-uid'],
  groups: ['x-remote-group'],
  extraPrefixes: ['x-remote-extra-'],
};

test('only a proxy whose certificate is signed by the front proxy CA can specify users', async (t) => {
  const proxies = new TrustedProxies({ headers: NAMING, names: ['login'] });
  const authority = anAuthority();
  proxies.trust(authority.certificatePem);
  const { ca, connect } = await start(t, proxies);
  const jane = { 'x-remote-user': 'jane', 'x-remote-group': ['dev', 'sales, north'], 'x-remote-extra-a%2fb': 'c' };
  const proxy = connect(made({ commonName: 'login' }, authority));
  const { user } = await proxy(jane);
  t.deepEqual(user, {
    username: 'jane',
    groups: ['dev', 'sales, north', 'system:authenticated'],
    extra: { 'a/b': ['c'] },
  });
  t.is((await proxy({ 'x-remote-user': 'john' })).who, 'john', 'the next request can specify another user');
  t.is((await proxy()).who, 401, 'the proxy itself is not a user');

  t.is(
    (await connect(made({ commonName: 'other' }, authority))(jane)).who,
    401,
    'the common name is not an allowed proxy name',
  );
  t.is(
    (await connect(made({ commonName: 'login' }, ca))(jane)).who,
    'login',
    'the headers of an ordinary cluster user are ignored',
  );
  t.is((await connect(made({ commonName: 'login' }, anAuthority()))(jane)).who, 401, 'signed by an untrusted CA');
  t.is((await connect()(jane)).who, 403, 'a client without a certificate is anonymous, regardless of its headers');

  proxies.trust(anAuthority().certificatePem);
  t.like(await proxy(jane), { who: 401, isReused: true }, 'the front proxy CA has changed');
});
