import test from 'ava';
import { checkApplied } from '../../../../schemas/apply/check-applied.js';
import { serviceAccount } from '../../../../schemas/kinds/access/service-account.js';
import { deployment } from '../../../../schemas/kinds/apps/deployment.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';

const messageOf = (object: object): string | undefined => {
  try {
    checkApplied({ apiVersion: 'apps/v1', kind: 'Deployment', ...object } as KubeObject, deployment);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
};
const spec = (given: object) => messageOf({ metadata: { name: 'web' }, spec: given });
const CANNOT = 'failed to create typed patch object (/web; apps/v1, Kind=Deployment): ';

test('an invalid apply configuration is rejected with the Kubernetes error message', (t) => {
  t.is(spec({ replicas: 2 }), undefined);
  t.is(spec({ foo: 1 }), `${CANNOT}.spec.foo: field not declared in schema`);
  t.is(messageOf({ apiVersion: 'v1' }), 'invalid object type: /v1, Kind=Deployment');
  t.is(messageOf({ metadata: { managedFields: [] } }), 'metadata.managedFields must be nil');
  t.is(spec('x' as never), `${CANNOT}.spec: expected map, got &{x}`);
  const containers = [{ name: 'a', image: 3 }, { name: 'a' }, { image: 'b' }];
  t.is(
    spec({ replicas: 'x', template: { spec: { containers } } }),
    `${CANNOT}errors:
  .spec.replicas: expected numeric (int or float), got string
  .spec.template.spec.containers[name="a"].image: expected string, got &value.valueUnstructured{Value:3}
  .spec.template.spec.containers: duplicate entries for key [name="a"]`,
  );
  // A container's name defaults to '', as in Kubernetes' OpenAPI document.
  t.is(spec({ template: { spec: { volumes: [{ name: 'v' }], containers: [{ image: 'b' }] } } }), undefined);
});

test('the fields inside atomic lists and structs are checked too', (t) => {
  const template = (given: object) => spec({ template: { spec: given }, selector: { matchLabels: { app: 'web' } } });
  t.is(template({ tolerations: [{ key: 'a' }, null], nodeSelector: { any: 'text' } }), undefined);
  t.is(
    template({ tolerations: [{ key: 'a' }, { kez: 'b' }] }),
    `${CANNOT}.spec.template.spec.tolerations[1].kez: field not declared in schema`,
  );
  t.is(spec({ selector: { matchLabelz: {} } }), `${CANNOT}.spec.selector.matchLabelz: field not declared in schema`);
});

test('list items and map values of the wrong type are rejected, as they would break typed clients', (t) => {
  const pod = {
    nodeSelector: { disk: true },
    containers: [{ name: 'a', args: ['x', 1], resources: { limits: { cpu: 1 } } }],
  };
  t.is(
    spec({ template: { metadata: { annotations: { port: 8080 } }, spec: pod } }),
    `${CANNOT}errors:
  .spec.template.metadata.annotations.port: expected string, got &value.valueUnstructured{Value:8080}
  .spec.template.spec.nodeSelector.disk: expected string, got &value.valueUnstructured{Value:true}
  .spec.template.spec.containers[name="a"].args[1]: expected string, got &value.valueUnstructured{Value:1}`,
  );
});

test('a list item must have a key that has no default', (t) => {
  const account = { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'a' }, secrets: [{}] };
  t.throws(() => checkApplied(account as unknown as KubeObject, serviceAccount), {
    message: /\.secrets: element 0: associative list with keys has an element that omits all key fields \["name"\]/,
  });
});
