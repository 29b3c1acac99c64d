import test from 'ava';
import type { Manifest } from '../../../../compose/convert/conversion.js';
import { applyWithKeptAnnotations, keepAnnotations } from '../../../../compose/deploy/kept-annotations.js';
import type { StackApi } from '../../../../compose/deploy/stack-api.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

const RULE = { 'nginx.ingress.kubernetes.io/auth-type': 'basic' };
const ingress = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata: { name: 'domain.a', labels: {} } };

/** It finds only ConfigMaps, and appends to `written`. */
function anApi(written: Manifest[]): StackApi {
  return {
    find: async (kind: string) => written.find((one) => kind === 'ConfigMap' && one.kind === kind),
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
  const written: Manifest[] = [{ ...ingress, kind: 'ConfigMap', data: { annotations: '{' } }];
  await t.throwsAsync(applyWithKeptAnnotations(anApi(written), ingress), { message: /is damaged/ });
  t.is(written.length, 1);
});
