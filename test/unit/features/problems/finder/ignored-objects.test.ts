import test, { type ExecutionContext } from 'ava';
import { ProblemFinder } from '../../../../../features/problems/finder/problem-finder.js';
import { policyAnnotation } from '../../../../../networking/policies/enforcement.js';
import { KindCatalog } from '../../../../../runtime/kinds/kind-catalog.js';
import { builtInIngressClass } from '../../../../../schemas/kinds/networking/default-ingress-class.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';
import { startStage } from '../../../../harness/stage/stage.js';

const apiVersion = 'networking.k8s.io/v1';
const metadata = { namespace: 'default', name: 'web' };

/** Returns a function that adds objects, and lists the reasons of the problems a minute later. */
async function aCluster(t: ExecutionContext) {
  const { controlPlane, clock, container } = await startStage();
  t.teardown(() => controlPlane.stop());
  const later = Object.assign(new ManualClock(), { now: () => clock.now() + 60_000 });
  const kinds = container.resolve(KindCatalog);
  return async (...objects: Parameters<typeof controlPlane.ensure>[0]): Promise<string[]> => {
    await controlPlane.ensure(objects);
    const finder = new ProblemFinder({ caches: controlPlane.caches, kinds, clock: later });
    const { problems } = await finder.find({ namespace: 'default', mayList: async () => true });
    return problems.map(({ problem }) => problem.reason);
  };
}

test('an Ingress is a problem until the cluster has an IngressClass that serves it', async (t) => {
  const reasonsWith = await aCluster(t);
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata,
    spec: { type: 'ExternalName', externalName: 'a.example' },
  };
  const spec = { defaultBackend: { service: { name: 'web', port: { number: 80 } } } };
  t.deepEqual(await reasonsWith(service, { apiVersion, kind: 'Ingress', metadata, spec }), ['IngressNotServed']);
  const ingressClass = { apiVersion, kind: 'IngressClass', metadata: { name: 'other' } };
  t.deepEqual(await reasonsWith({ ...ingressClass, spec: { controller: 'example.com/other' } }), ['IngressNotServed']);
  t.deepEqual(await reasonsWith(builtInIngressClass(true)), []);
});

test('a NetworkPolicy is a problem once a node ignores policies', async (t) => {
  const reasonsWith = await aCluster(t);
  const aNode = (name: string, annotations: Record<string, string>) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, annotations },
  });
  const policy = { apiVersion, kind: 'NetworkPolicy', metadata, spec: { podSelector: {} } };
  const others = [aNode('on', policyAnnotation(true)), aNode('plug-in', policyAnnotation(false, true))];
  t.deepEqual(await reasonsWith(policy, ...others), []);
  t.deepEqual(await reasonsWith(aNode('off', policyAnnotation(false))), ['NetworkPolicyNotEnforced']);
});
