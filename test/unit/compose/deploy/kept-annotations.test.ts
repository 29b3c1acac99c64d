import test from 'ava';
import type { Manifest } from '../../../../compose/convert/conversion.js';
import {
  applyWithKeptAnnotations,
  keepAnnotations,
  passOnAnnotations,
} from '../../../../compose/deploy/kept-annotations.js';
import type { StackApi } from '../../../../compose/deploy/stack-api.js';
import { HUB_ONLY_ANNOTATION } from '../../../../schemas/federation/federated-namespace.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

const RULE = { 'nginx.ingress.kubernetes.io/auth-type': 'basic' };
const ingress = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name: 'domain.a', labels: {} } };

/** It finds only ConfigMaps, and appends to `written`. */
function anApi(written: Manifest[]): StackApi {
  return {
    find: async (kind: string, name: string) =>
      written.find((one) => kind === 'ConfigMap' && one.kind === kind && one.metadata.name === name),
    apply: async (object: Manifest) => written.push(object),
    delete: async () => undefined,
  } as unknown as StackApi;
}

test("the first write of a returning Ingress has the user's annotations", async (t) => {
  const written: Manifest[] = [];
  const annotations = { ...RULE, 'stack.troupe.dev/service': 'web' };
  const live = { ...ingress, metadata: { ...ingress.metadata, annotations } } as unknown as KubeObject;
  t.deepEqual(await keepAnnotations(anApi(written), [live]), ['ConfigMap/kept.domain.a']);
  await applyWithKeptAnnotations(anApi(written), ingress);
  t.deepEqual(written[1]!.metadata.annotations, RULE);
});

test('an Ingress is not created if its kept annotations are damaged', async (t) => {
  const metadata = { name: 'kept.domain.a', labels: {}, annotations: { [HUB_ONLY_ANNOTATION]: 'true' } };
  const written: Manifest[] = [{ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { annotations: '{' } }];
  await t.throwsAsync(applyWithKeptAnnotations(anApi(written), ingress), { message: /is damaged/ });
  t.is(written.length, 1);
});

const anIngress = (name: string, service: string, added = {}) => ({
  ...ingress,
  metadata: { name, labels: {}, annotations: { ...added, 'stack.troupe.dev/service': service } },
});

test("a renamed domain gets its predecessor's annotations, and another service's domain does not", async (t) => {
  const written: Manifest[] = [];
  const [renamed, other] = [anIngress('domain.b', 'web'), anIngress('domain.c', 'blog')];
  const removed = anIngress('domain.a', 'web', RULE) as unknown as KubeObject;
  const steps = [renamed, other].map((object) => ({ action: 'create' as const, object }));
  t.deepEqual(await passOnAnnotations(anApi(written), [removed], steps), ['Ingress/domain.b']);
  await applyWithKeptAnnotations(anApi(written), renamed);
  t.like(written[1]!.metadata.annotations, RULE);
});

test("a user's ConfigMap with the reserved name is neither overwritten nor deleted", async (t) => {
  const written: Manifest[] = [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'kept.domain.a', labels: {} } },
  ];
  const live = anIngress('domain.a', 'web', RULE) as unknown as KubeObject;
  await t.throwsAsync(keepAnnotations(anApi(written), [live]), { message: /reserved/ });
  await t.throwsAsync(applyWithKeptAnnotations(anApi(written), ingress), { message: /reserved/ });
  t.is(written.length, 1);
});
