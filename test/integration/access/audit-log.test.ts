/**
 * `--audit-policy`: kubectl's requests are logged without Secret data, and an audit webhook receives the same events.
 */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { root } from '../../harness/source-rules.js';

const policy = path.join(root, 'deploy', 'examples', 'audit-policy.yaml');

/** The audit IDs of completed requests that the webhook has received. */
const received = new Set<string>();
const receiver = createServer((request, response) => {
  void json(request).then((list) => {
    for (const { auditID, stage } of (list as { items: { auditID: string; stage: string }[] }).items)
      if (stage === 'ResponseComplete') received.add(auditID);
    response.end();
  });
}).listen(0, '127.0.0.1');
await once(receiver, 'listening');
receiver.unref();
const folder = mkdtempSync(path.join(tmpdir(), 'troupe-audit-'));
const [kubeconfig, log] = [path.join(folder, 'receiver.json'), path.join(folder, 'audit.log')];
const cluster = { server: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/events` };
writeFileSync(kubeconfig, JSON.stringify({ clusters: [{ name: 'receiver', cluster }] }));
const webhook = ['--audit-webhook-config-file', kubeconfig, '--audit-webhook-batch-max-wait', '100ms'];
const check = await onCluster({ flags: ['--audit-policy-file', policy, '--audit-log-path', log, ...webhook] });

/** Skips the last line, which may be only partly written. */
const logged = (namespace: string) =>
  readFileSync(log, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line))
    .filter(({ requestURI }) => requestURI.includes(`/${namespace}/`) || requestURI === '/api/v1/secrets');

check(
  'the example policy logs who changed what, and never the content of a Secret',
  async (t, { k, namespace, troupe }) => {
    t.teardown(() => rmSync(folder, { recursive: true }));
    await k.ok(`label namespace ${namespace} pod-security.kubernetes.io/audit=restricted`);
    await k.ok('create secret generic key --from-literal=password=swordfish');
    await k.ok('create deployment web --image=nginx --as jane --as-group system:masters');
    const refused = await rawApi(troupe.kubeconfig)('GET', '/api/v1/secrets', undefined, {
      anonymous: true,
      headers: { authorization: 'Bearer wrong' },
    });
    t.is(refused.status, 401);
    const text = readFileSync(log, 'utf8');
    t.false(text.includes('swordfish') || text.includes(Buffer.from('swordfish').toString('base64')));
    const isOfCluster = ({ user }: any) => user.username?.startsWith('system:');
    const events = logged(namespace).filter((event) => !isOfCluster(event));
    const shown = events.map(({ verb, objectRef, level, responseStatus, impersonatedUser }) =>
      [verb, objectRef.resource, objectRef.name, level, responseStatus.code, impersonatedUser?.username].join(' '),
    );
    t.deepEqual(shown, [
      'create secrets key Metadata 201 ',
      'create deployments web Request 201 jane',
      'list secrets  Metadata 401 ',
    ]);
    t.regex(
      events[1].annotations['pod-security.kubernetes.io/audit-violations'],
      /^would violate PodSecurity "restricted:latest"/,
    );
    t.is(events[1].requestObject.spec.template.spec.containers[0].image, 'nginx');
    while (events.slice(0, 2).some(({ auditID }) => !received.has(auditID))) await pause(50);

    const byCluster = () =>
      logged(namespace).map(({ user, verb, objectRef: { resource, subresource } }) =>
        [user.username?.split(':').at(-1), verb, resource, subresource].filter(Boolean).join(' '),
      );
    while (!byCluster().includes('kube-scheduler create pods binding')) await pause(50);
    t.true(byCluster().includes('deployment-controller create replicasets'));
    t.true(byCluster().includes('replicaset-controller create pods'));
    t.false(byCluster().some((event) => event.endsWith(' status') || event.endsWith(' events')));
  },
);
