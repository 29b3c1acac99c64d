import test from 'ava';
import { builtInIngressClass } from '../../../schemas/kinds/networking/default-ingress-class.js';
import { startStage } from '../../harness/stage/stage.js';

const anIngress = (name: string, ingressClassName?: string) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'Ingress',
  metadata: { name, namespace: 'default', annotations: { 'nginx.ingress.kubernetes.io/server-snippet': 'x' } },
  spec: { ingressClassName, defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
});

test('creating an Ingress warns about a missing IngressClass or unsupported annotations', async (t) => {
  const { controlPlane } = await startStage();
  t.teardown(() => controlPlane.stop());
  const client = controlPlane.clientFor('test');
  const warningsOf = async (object: ReturnType<typeof anIngress>) => {
    const warnings: string[] = [];
    await client
      .as({ username: 'anna', groups: [], class: 'user', warnings })
      .create('ingresses.networking.k8s.io', object);
    return warnings;
  };
  t.deepEqual(await warningsOf(anIngress('a')), [
    'no controller serves this Ingress: it specifies no IngressClass, and there is no default class',
  ]);
  await client.create('ingressclasses.networking.k8s.io', builtInIngressClass(true));
  t.deepEqual(await warningsOf(anIngress('b')), [
    'annotation nginx.ingress.kubernetes.io/server-snippet is not supported (docs/guides/ingress-nginx.md)',
  ]);
  t.deepEqual(await warningsOf(anIngress('c', 'nginx')), [
    'no controller serves this Ingress: IngressClass "nginx" does not exist',
  ]);
});
