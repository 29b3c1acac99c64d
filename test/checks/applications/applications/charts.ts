/** Installs Helm charts with values that require Service networking. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import Docker from 'dockerode';
import type { Lab } from '../../../../tools/lab/lab.js';
import { until } from '../../../harness/deadlines.js';
import { CURL_IMAGE, makeCurlImage } from '../../../harness/fixtures/server-images.js';
import { aPod } from '../../../harness/fixtures/a-workload.js';
import { findHelms, runHelm } from '../../../harness/programs/helm.js';
import { TEST_IMAGE } from '../../../harness/cluster/images.js';
import { type KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { manifest, PATIENCE_S, patiently } from './manifests.js';

const PATIENCE_MS = PATIENCE_S * 1_000;
const PASSWORD = 'open-sesame';
/** A DaemonSet uses the same host path on every node, but only `/run` is private to each lab machine. */
const OWN_FOLDER = '/run/machine';
const [helm] = findHelms();

export const whyNoHelm = (): string | undefined => (helm ? undefined : 'no helm is on the PATH');
export const whyNoCollector = (): string | undefined =>
  whyNoHelm() ?? (existsSync('/usr/bin/curl') ? undefined : 'curl is not installed');

function install(k: KubectlSession, chart: string, values: Readonly<Record<string, unknown>>): Promise<string> {
  const settings = Object.entries(values).map(([name, value]) => `--set=${name}=${String(value)}`);
  const line = ['upgrade', '--install', 'shop', manifest(`../../../integration/clients/charts/${chart}`), ...settings];
  return runHelm(helm!, k, [...line, '--wait', `--timeout=${PATIENCE_S}s`]);
}

/**
 * Checks that replicas reconnect to the primary after an upgrade replaces all pods, and that the NetworkPolicy admits
 * only clients with the label.
 */
export async function replicatedRedis(k: KubectlSession): Promise<void> {
  const values = { replicas: 2, networkPolicy: true, 'auth.password': PASSWORD };
  await install(k, 'redis', values);
  await k.apply(aPod('client', { image: 'troupe/test-redis:1', command: ['sleep', '100000'] }));
  await patiently(k, 'wait --for=condition=Ready pod/client');
  const redis = (service: string, ...commands: readonly string[]) => {
    const line = `exec -i client -- env REDISCLI_AUTH=${PASSWORD} timeout 5 redis-cli -h shop-redis-${service}`;
    return k.run(line, { input: commands.map((command) => `${command}\n`).join('') });
  };
  const answers = (expected: string, service: string, ...commands: readonly string[]) =>
    until(
      () => redis(service, ...commands),
      ({ stdout }) => stdout === expected,
      PATIENCE_MS,
    );
  for (const service of ['master', 'replicas'])
    assert.equal((await redis(service, 'ping')).stdout, '', `a pod without the label has reached the ${service}`);
  await k.ok('label pod client shop-redis-client=true');
  await answers('OK\n2\n', 'master', 'set first bread', 'wait 2 1000');
  await answers('bread\n', 'replicas', 'get first');
  await install(k, 'redis', { ...values, maxmemory: '32mb' });
  for (const name of ['master', 'replicas']) await patiently(k, `rollout status statefulset/shop-redis-${name}`);
  await answers('OK\n2\n', 'master', 'set second cake', 'wait 2 1000');
  for (const copy of [0, 1])
    await answers('bread\ncake\n', `replicas-${copy}.shop-redis-replicas-headless`, 'mget first second');
}

/** Checks on each node that a pod's log line is collected together with the pod's labels from the API. */
export async function checkLogCollector(k: KubectlSession, { machines }: Lab): Promise<void> {
  for (const { docker, directory, pid } of machines) {
    await makeCurlImage(new Docker(docker));
    symlinkSync(directory, `/proc/${pid}/root${OWN_FOLDER}`);
  }
  await install(k, 'log-collector', {
    image: CURL_IMAGE,
    asksApi: true,
    logFolder: `${OWN_FOLDER}/docker/containers`,
    linkFolder: `${OWN_FOLDER}/node/container-logs/containers`,
    stateFolder: `${OWN_FOLDER}/collector`,
  });
  for (const { plan, directory } of machines) {
    const place = JSON.stringify({ spec: { nodeName: plan.name } });
    const flags = `--image=${TEST_IMAGE} --restart=Never --labels=sells=bread --overrides=${place}`;
    await k.ok(`run baker-of-${plan.name} ${flags} --command -- echo order of bread`);
    const file = path.join(directory, 'collector', 'gathered');
    await until(
      async () => (existsSync(file) ? readFileSync(file, 'utf8') : ''),
      (text) => text.startsWith(`${k.namespace}/baker-of-${plan.name} {"sells":"bread"} {"log":"order of bread`),
      PATIENCE_MS,
    );
  }
}
