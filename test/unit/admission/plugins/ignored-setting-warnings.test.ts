import test from 'ava';
import { policyAnnotation } from '../../../../networking/policies/enforcement.js';
import { PLUGIN_ANNOTATION } from '../../../../schemas/addresses/pod-ranges.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

/** Creates an object, and returns its warnings. */
async function create(api: ApiStage, path: string, apiVersion: string, kind: string, spec: object): Promise<string> {
  const { status, headers } = await api.request('POST', path, {
    apiVersion,
    kind,
    metadata: { generateName: 'a' },
    spec,
  });
  return status === 201 ? String(headers['warning'] ?? '') : `status ${status}`;
}

test('a CNI installer and a policy get warnings that name the nodes where they may have no effect', async (t) => {
  const api = await ApiStage.start(t);
  const external = { [PLUGIN_ANNOTATION]: 'external', ...policyAnnotation(false, true) };
  for (const [name, annotations] of Object.entries({ a: external, b: policyAnnotation(true) }))
    await api.request('POST', '/api/v1/nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name, annotations } });
  const daemonSet = (path: string, readOnly: boolean) => {
    const containers = [{ name: 'a', image: 'a', volumeMounts: [{ name: 'cni', mountPath: '/host', readOnly }] }];
    const template = {
      metadata: { labels: { a: 'a' } },
      spec: { containers, volumes: [{ name: 'cni', hostPath: { path } }] },
    };
    const spec = { selector: { matchLabels: { a: 'a' } }, template };
    return create(api, '/apis/apps/v1/namespaces/default/daemonsets', 'apps/v1', 'DaemonSet', spec);
  };
  t.regex(await daemonSet('/etc/cni/net.d', false), /never called on node b: .*--network-plugin external/);
  t.deepEqual([await daemonSet('/opt/cni/bin', true), await daemonSet('/var/log', false)], ['', '']);
  const group = 'networking.k8s.io/v1';
  t.regex(
    await create(api, `/apis/${group}/namespaces/default/networkpolicies`, group, 'NetworkPolicy', { podSelector: {} }),
    /^299 - "network policies are enforced on node a only if the CNI plug-in does that [^"]*"$/,
  );
});

test('a claim whose data source is dropped gets a warning', async (t) => {
  const api = await ApiStage.start(t);
  const claim = (more: object) =>
    create(api, '/api/v1/namespaces/default/persistentvolumeclaims', 'v1', 'PersistentVolumeClaim', {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '1Gi' } },
      ...more,
    });
  const snapshot = { apiGroup: 'snapshot.storage.k8s.io', kind: 'VolumeSnapshot', name: 'a' };
  t.deepEqual([await claim({}), await claim({ dataSource: snapshot })], ['', '']);
  t.regex(await claim({ dataSource: { ...snapshot, apiGroup: undefined } }), /starts empty.*apiGroup/);
  t.regex(await claim({ dataSourceRef: { ...snapshot, namespace: 'other' } }), /starts empty.*namespace/);
});
