/** A node resolves Service names while the control plane is down, even if its agent starts during the outage. */
import '../../harness/cluster/in-cluster-setting.js';
import { Resolver } from 'node:dns/promises';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { ClusterProcesses } from '../../harness/cluster/cluster-processes.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';
import { deadlineFor, until } from '../../harness/deadlines.js';

const why =
  process.getuid?.() === 0 ? await findSkipReason({ runtime: 'docker' }) : 'only an agent that is root has DNS';
const check = why ? test.skip : test;

check(`names resolve without a control plane${why ? ` (skipped: ${why})` : ''}`, async (t) => {
  const cluster = await ClusterProcesses.start({ runtime: 'docker', hosts: 1 });
  t.teardown(() => cluster.stop());
  const [node] = cluster.nodes;
  const ports = [{ port: 80 }];
  await cluster.kubectl
    .in('default')
    .apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { ports } });
  const { clusterIP } = (await cluster.kubectl.in('default').get('service web')).spec;
  const found = async (timeout = 500) => {
    const client = new Resolver({ timeout, tries: 1 });
    // Another cluster on this machine may have taken the address while this node was down.
    client.setServers([readFileSync(path.join(node!.dataDirectory, 'dns-address'), 'utf8').trim()]);
    return client.resolve4('web.default.svc.cluster.local').catch((error: Error) => [error.message]);
  };
  const isFound = ([address]: readonly string[]) => address === clusterIP;
  await until(found, isFound);

  await Promise.all([cluster.gateway, ...cluster.hosts].map((one) => one.stop('SIGKILL')));
  t.deepEqual(await found(deadlineFor(1_000)), [clusterIP]);
  await node!.stop();
  t.notDeepEqual(await found(), [clusterIP]);
  node!.start();
  t.true(isFound(await until(found, isFound)));
});
