import test from 'ava';
import { environmentOf, type EnvironmentSources } from '../../../../node-agent/pod/environment.js';
import { apiVariables } from '../../../../node-agent/pod/service-variables.js';
import { expand } from '../../../../schemas/kinds/pod/expansion.js';
import type { ConfigMap, Container, Pod, Secret } from '../../../../schemas/meta/object.js';
import { buildMounts } from '../../../../node-agent/pod/container-mounts.js';
import { containerSpec } from '../../../../node-agent/pod/container-spec.js';
import { expandedCommand } from '../../../../node-agent/probes/run-probe.js';

const pod = { metadata: { name: 'web', namespace: 'default', uid: 'u' }, spec: { containers: [] } } as unknown as Pod;
const sources = (more: Partial<EnvironmentSources> = {}): EnvironmentSources => ({
  configMap: async (name) => (name === 'map' ? ({ data: { b: '2', a: '1' } } as unknown as ConfigMap) : undefined),
  secret: async (name) =>
    name === 'secret' ? ({ data: { key: Buffer.from('hush').toString('base64') } } as unknown as Secret) : undefined,
  file: async (volume, path) => {
    if (path === 'no') throw new Error('cannot read "no": ENOENT');
    return `VOLUME='${volume}'\nEMPTY=''\n`;
  },
  fieldRef: (path) => `field ${path}`,
  resourceFieldRef: ({ resource }) => `amount ${resource}`,
  apiService: undefined,
  ...more,
});
const environment = async (container: Partial<Container>, more?: Partial<EnvironmentSources>) =>
  Object.fromEntries(await environmentOf(pod, { name: 'c', ...container } as Container, sources(more)));

test('known $(VAR) references are expanded, and $$ is an escaped dollar sign', (t) => {
  const values: Record<string, string> = { A: '1', B: '' };
  const cases = ['$(A)-$(B)-$(C)', '$$(A)', '$(A', 'a$b', '$', '$$$(A)'];
  t.deepEqual(
    cases.map((text) => expand(text, (name) => values[name])),
    ['1--$(C)', '$(A)', '$(A', 'a$b', '$', '$1'],
  );
});

test('variables can refer to earlier variables, envFrom sources and the API service', async (t) => {
  const env = [
    { name: 'ONE', value: 'x$(P_a)' },
    { name: 'TWO', value: '$(ONE)$(THREE)$(KUBERNETES_SERVICE_HOST)' },
    { name: 'THREE', value: '3' },
  ];
  const found = await environment(
    { env, envFrom: [{ prefix: 'P_', configMapRef: { name: 'map' } }] },
    { apiService: { host: '10.0.0.1', port: 443 } },
  );
  t.like(found, { P_a: '1', P_b: '2', ONE: 'x1', TWO: 'x1$(THREE)10.0.0.1', KUBERNETES_SERVICE_PORT: '443' });
});

test('a missing object or key fails with the kubelet message, unless it is optional', async (t) => {
  const from = (valueFrom: object) => environment({ env: [{ name: 'X', valueFrom }] });
  await t.throwsAsync(from({ secretKeyRef: { name: 'no', key: 'key' } }), { message: 'secret "no" not found' });
  await t.throwsAsync(from({ secretKeyRef: { name: 'secret', key: 'no' } }), {
    message: "couldn't find key no in Secret default/secret",
  });
  await t.throwsAsync(from({ configMapKeyRef: { name: 'map', key: 'no' } }), {
    message: "couldn't find key no in ConfigMap default/map",
  });
  t.deepEqual(await from({ configMapKeyRef: { name: 'no', key: 'no', optional: true } }), {});
  t.deepEqual(await from({ secretKeyRef: { name: 'secret', key: 'key' } }), { X: 'hush' });
});

test('fileKeyRef reads a variable from a file in a volume', async (t) => {
  const from = (key: string, more: object = {}) => {
    const fileKeyRef = { volumeName: 'left', path: 'env', key, ...more };
    return environment({ env: [{ name: 'X', valueFrom: { fileKeyRef } }] });
  };
  t.deepEqual(await from('VOLUME'), { X: 'left' });
  t.deepEqual(await from('EMPTY', { optional: true }), {});
  await t.throwsAsync(from('NONE'), { message: 'environment variable key "NONE" not found in file "env"' });
  await t.throwsAsync(from('X', { path: 'no', optional: true }), {
    message: `couldn't parse env file: cannot read "no": ENOENT`,
  });
});

test('the API service is exposed through Docker link variables', (t) => {
  t.is(apiVariables({ host: '10.0.0.1', port: 443 }).get('KUBERNETES_PORT_443_TCP'), 'tcp://10.0.0.1:443');
});

test('references cannot multiply a small spec into a huge environment', async (t) => {
  const big = 'x'.repeat(100_000);
  const configMap = async () => ({ data: { big } }) as unknown as ConfigMap;
  const times = <T>(item: T): T[] => Array<T>(100).fill(item);
  const containers: Partial<Container>[] = [
    { env: times({ name: 'A', value: '$(A)$(A)' }) },
    { env: times({ name: 'A', valueFrom: { configMapKeyRef: { name: 'map', key: 'big' } } }) },
    { envFrom: times({ configMapRef: { name: 'map' } }) },
  ];
  const refusal = { name: 'ContainerConfigError', message: /^the environment would exceed/ };
  for (const container of containers) await t.throwsAsync(environment(container, { configMap }), refusal);
  t.deepEqual(await environment({ envFrom: [{ configMapRef: { name: 'map' } }] }, { configMap }), { big });
});

test('references cannot multiply a value into a huge command, probe or subPath', async (t) => {
  const [value, text] = ['x'.repeat(100_000), '$(A)'.repeat(100)];
  const variables = new Map([['A', value]]);
  const volumeMounts = [{ name: 'v', mountPath: '/v', subPathExpr: text }];
  const container: Container = { name: 'c', args: [text], env: [{ name: 'A', value }], volumeMounts };
  const refusal = { message: /would exceed \d+ bytes/ };
  t.throws(() => containerSpec(pod, container, { environment: variables } as never), refusal);
  t.throws(() => expandedCommand([text], container), refusal);
  const request = { pod, container, volumePaths: new Map([['v', '/v']]) };
  await t.throwsAsync(buildMounts({ machine: {} } as never, request as never, variables), refusal);
});

test('millions of unclosed references stay as they are', (t) => {
  const text = '$('.repeat(4_000_000);
  t.true(expand(`${text}$$`, () => 'x') === `${text}$`);
});
