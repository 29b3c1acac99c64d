import test from 'ava';
import { fieldsToPrune } from '../../../../client/apply/pruned-fields.js';
import type { ApiObject } from '../../../../client/session.js';
import { transferOwnership } from '../../../../client/apply/transfer-ownership.js';
import { EMPTY, intersection, setOfPath } from '../../../../schemas/apply/field-set.js';
import { textOfSet } from '../../../../schemas/apply/field-set-text.js';
import type { ManagedEntry } from '../../../../schemas/apply/managed-fields.js';
import { kindByGvk } from '../../../../schemas/kind-registry.js';

const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

interface Given {
  readonly spec: object;
  /** The last applied spec, if any. */
  readonly last?: object;
  /** Fields owned through Update, keyed by `manager` or `manager subresource`. */
  readonly owners?: Readonly<Record<string, object>>;
}

const deployment = (spec: object): ApiObject => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec,
});

function liveObject({ spec, last, owners = {} }: Given): ApiObject {
  const annotations: Record<string, string> = last ? { [LAST_APPLIED]: JSON.stringify(deployment(last)) } : {};
  const managedFields = Object.entries(owners).map(([owner, fields]) => {
    const [manager, subresource] = owner.split(' ');
    const entry = { manager, operation: 'Update', apiVersion: 'apps/v1', fieldsType: 'FieldsV1' };
    return { ...entry, fieldsV1: { 'f:spec': fields }, ...(subresource ? { subresource } : {}) };
  });
  return { ...deployment(spec), metadata: { name: 'web', annotations, managedFields } };
}

const applier: ManagedEntry = {
  manager: 'kubectl',
  operation: 'Apply',
  apiVersion: 'apps/v1',
  time: undefined,
  subresource: '',
  fields: EMPTY,
};

function after(given: Given, next: object): Record<string, string> | undefined {
  const live = liveObject(given);
  const entries = transferOwnership(
    live,
    fieldsToPrune(live, deployment(next), kindByGvk('apps', 'v1', 'Deployment')),
    applier,
  );
  return entries && Object.fromEntries(entries.map(({ manager, fields }) => [manager, textOfSet(fields)]));
}

test('ownership is unchanged if no field is removed', (t) => {
  const owners = { 'kubectl-create': { 'f:replicas': {}, 'f:paused': {} } };
  t.is(after({ spec: { replicas: 1, paused: true }, last: { replicas: 1 }, owners }, { replicas: 2 }), undefined);
});

test('a field removed from the manifest is transferred to the applier, and other fields are not', (t) => {
  const owners = { 'kubectl-client-side-apply': { 'f:replicas': {}, 'f:paused': {} } };
  t.deepEqual(
    after({ spec: { replicas: 1, paused: true }, last: { replicas: 1, paused: true }, owners }, { replicas: 1 }),
    {
      'kubectl-client-side-apply': '{"f:spec":{"f:replicas":{}}}',
      kubectl: '{"f:spec":{"f:paused":{}}}',
    },
  );
});

test('a field that Go always encodes is transferred too when the manifest leaves it out', (t) => {
  const pod = (httpGet: object) => ({
    template: { spec: { containers: [{ name: 'a', livenessProbe: { httpGet } }] } },
  });
  const probe = { 'f:livenessProbe': { 'f:httpGet': { 'f:port': {} } } };
  const fields = { 'f:template': { 'f:spec': { 'f:containers': { 'k:{"name":"a"}': probe } } } };
  const spec = pod({ path: '/', port: 80 });
  const entries = after({ spec, last: spec, owners: { 'kubectl-client-side-apply': fields } }, pod({ path: '/' }));
  t.deepEqual(entries, { kubectl: JSON.stringify({ 'f:spec': fields }) });
});

test("a removed probe is transferred with the server's defaults in it", (t) => {
  const pod = (container: object) => ({ template: { spec: { containers: [{ name: 'a', ...container }] } } });
  const probe = { 'f:livenessProbe': { 'f:httpGet': { 'f:port': {}, 'f:scheme': {} }, 'f:periodSeconds': {} } };
  const fields = { 'f:template': { 'f:spec': { 'f:containers': { 'k:{"name":"a"}': probe } } } };
  const last = pod({ livenessProbe: { httpGet: { port: 80 } } });
  const entries = after({ spec: last, last, owners: { 'kubectl-client-side-apply': fields } }, pod({}));
  t.deepEqual(entries, { kubectl: JSON.stringify({ 'f:spec': fields }) });
});

test('replicas set through the scale subresource keep their manager', (t) => {
  const owners = { 'autoscaler scale': { 'f:replicas': {} } };
  t.is(after({ spec: { replicas: 5 }, last: { replicas: 1 }, owners }, {}), undefined);
});

test('defaults that conflict with the new strategy are removed, although they have no manager', (t) => {
  const spec = { strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%', maxUnavailable: '25%' } } };
  t.deepEqual(after({ spec }, { strategy: { type: 'Recreate' } }), {
    kubectl: '{"f:spec":{"f:strategy":{"f:rollingUpdate":{}}}}',
  });
  t.is(after({ spec }, { strategy: { type: 'RollingUpdate' } }), undefined);
});

test('a volume of another type replaces the one with the same name', (t) => {
  const pod = (...volumes: readonly object[]) => ({ template: { spec: { volumes } } });
  const spec = pod({ name: 'a', emptyDir: {} }, { name: 'b', configMap: { name: 'x', defaultMode: 420 } });
  const next = pod({ name: 'a', configMap: { name: 'x' } }, { name: 'b', configMap: { name: 'x' } });
  t.deepEqual(after({ spec }, next), {
    kubectl: '{"f:spec":{"f:template":{"f:spec":{"f:volumes":{"k:{\\"name\\":\\"a\\"}":{"f:emptyDir":{}}}}}}}',
  });
});

test("an object that is new in a custom resource's manifest keeps what others have set in it", (t) => {
  const live = liveObject({ spec: { tls: { secret: 'a' }, hosts: ['a'] }, last: { hosts: ['a'] } });
  const { dropped } = fieldsToPrune(live, deployment({ tls: {}, hosts: ['b'] }), undefined);
  t.is(textOfSet(intersection(dropped, setOfPath('f:spec', 'f:tls'))), '{}');
  t.true(dropped.fields.get('f:spec')!.fields.has('f:hosts'));
});
