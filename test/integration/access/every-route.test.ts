/**
 * Every route of a running Troupe is denied to a user without permissions. cluster-every-route.test.ts runs the same
 * test on a multi-process cluster.
 */
import { readFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import type { ExecutionContext } from 'ava';
import { parse } from 'yaml';
import { ClusterClient } from '../../../client/cluster-client.js';
import { issueCertificate } from '../../../cli/commands/users/issue-certificate.js';
import { everyRoute, titleOf, type RouteProbe, findWrongResponses } from '../../harness/cluster/every-route.js';
import { onCluster, type RunningTroupe } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';
import { OtherApiServer } from '../../harness/servers/other-api-server.js';
import { rawApi } from '../../harness/cluster/raw-api.js';

const check = await onCluster();

const scale = { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' };
const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
const widgets = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'widgets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'widgets', kind: 'Widget' },
    versions: [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {}, scale } }],
  },
};

const OTHER = 'other.example.com/v1';
const gadgets = {
  kind: 'APIResourceList',
  apiVersion: 'v1',
  groupVersion: OTHER,
  resources: ['gadgets', 'gadgets/status'].map((name) => ({ name, kind: 'Gadget', namespaced: true, verbs: ['get'] })),
};

/** Sends requests over one HTTP/2 connection. Each upgrade needs a connection of its own. */
function asking(t: ExecutionContext, { url, kubeconfig }: RunningTroupe, identity: SecureContextOptions): RouteProbe {
  const [{ cluster }] = parse(readFileSync(kubeconfig, 'utf8')).clusters;
  const ca = Buffer.from(cluster['certificate-authority-data'], 'base64');
  const tls = { secureContext: createSecureContext({ ca, ...identity }) };
  const session = connect(url, tls);
  t.teardown(() => session.destroy());
  return ({ method, path, isUpgrade }) =>
    new Promise((resolve, reject) => {
      if (isUpgrade) {
        const headers = { connection: 'Upgrade', upgrade: method === 'GET' ? 'websocket' : 'SPDY/3.1' };
        request(`${url}${path}`, { ...tls, method, headers, agent: false }, (answer) => {
          text(answer).then((said) => resolve({ status: answer.statusCode!, text: said }), reject);
        })
          .on('upgrade', (_, socket) => {
            socket.destroy();
            resolve({ status: 101, text: '' });
          })
          .on('error', reject)
          .end();
        return;
      }
      const stream = session.request({ ':method': method, ':path': path, 'content-type': 'application/json' });
      const answer = { status: 0, text: '' };
      stream.on('response', (headers) => (answer.status = headers[':status']!)).on('error', reject);
      stream.on('data', (bytes) => (answer.text += bytes)).on('close', () => resolve(answer));
      if (!stream.writableEnded) stream.end('{}');
    });
}

check(
  'a user without permissions and an anonymous client get only what the default roles give everyone',
  async (t, place) => {
    const { k, troupe } = place;
    await k.apply(widgets);
    const other = await OtherApiServer.start(k, 'other', [OTHER], ({ url }) =>
      url.pathname === `/apis/${OTHER}` ? gadgets : undefined,
    );
    t.teardown(() => other.stop());
    const api = rawApi(troupe.kubeconfig);
    for (const path of ['/apis/example.com/v1/widgets', `/apis/${OTHER}`])
      await until(
        () => api('GET', path),
        ({ status }) => status === 200,
      );
    const routes = await everyRoute(async (path) => (await api('GET', path)).body);
    const some = [
      'PUT /apis/example.com/v1/namespaces/default/widgets/one/scale',
      `PATCH /apis/${OTHER}/namespaces/default/gadgets/one/status`,
      'POST /apis/gateway.networking.k8s.io/v1/namespaces/default/httproutes',
      'POST /api/v1/namespaces/default/pods/one/exec (upgrade)',
      'DELETE /openid/v1/jwks',
    ];
    for (const title of some) t.true(routes.map(titleOf).includes(title), title);

    const client = await ClusterClient.connect({ kubeconfig: troupe.kubeconfig }, { retry: 'never' });
    t.teardown(() => client.close());
    const { certificatePem: cert, keyPem: key } = await issueCertificate(client, { name: 'jane', groups: [], days: 1 });
    t.deepEqual(await findWrongResponses(routes, 'jane', asking(t, troupe, { cert, key })), []);
    t.deepEqual(await findWrongResponses(routes, undefined, asking(t, troupe, {})), []);
    const passedOn = other.heard.filter(({ headers }) => headers['x-remote-user'] === 'jane');
    const beyondDiscovery = passedOn.filter(({ method, url }) => method !== 'GET' || !url.pathname.endsWith(OTHER));
    t.true(passedOn.length > 0);
    t.deepEqual(beyondDiscovery, []);
  },
);
