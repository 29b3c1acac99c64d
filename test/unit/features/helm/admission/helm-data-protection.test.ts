import test from 'ava';
import { helmDataProtection } from '../../../../../features/helm/admission/helm-data-protection.js';
import { pruneObjects } from '../../../../../features/manifests/prune-objects.js';
import { mayDeleteMemberClaims } from '../../../../../schemas/federation/claim-retention.js';
import { FEDERATED_LABEL } from '../../../../../schemas/federation/federated-namespace.js';
import { PLACEMENT_TYPE } from '../../../../../schemas/federation/placement.js';
import { FILE_ANNOTATION } from '../../../../../schemas/manifests/manifest-file.js';
import { stubClient } from '../../../../harness/stage/stub-client.js';

interface Case {
  readonly label: string;
  readonly whenDeleted: string;
  readonly overrides?: readonly object[];
  readonly isKept: boolean;
}

const override = { patch: { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' } } } };
const cases: readonly Case[] = [
  { label: 'true', whenDeleted: 'Delete', isKept: true },
  { label: 'true', whenDeleted: 'Retain', overrides: [override], isKept: true },
  { label: 'true', whenDeleted: 'Retain', isKept: false },
  { label: '', whenDeleted: 'Delete', isKept: false },
];
const setOf = ({ whenDeleted }: Case) => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db', namespace: 'shop', uid: 'db', annotations: { [FILE_ANNOTATION]: 'db.yaml' } },
  spec: { volumeClaimTemplates: [{}], persistentVolumeClaimRetentionPolicy: { whenDeleted } },
});

test("an upgrade keeps a StatefulSet whose deletion would delete a member's claims", async (t) => {
  for (const one of cases) {
    const cacheOf = (type: string) => ({
      fresh: () => undefined,
      get: () => ({ labels: { [FEDERATED_LABEL]: one.label } }),
      list: () => (type === PLACEMENT_TYPE ? [{ object: { spec: { overrides: one.overrides } } }] : []),
    });
    const plugin = helmDataProtection({ of: cacheOf, loaded: cacheOf } as never, { byType: () => ({}) } as never);
    const warnings: string[] = [];
    const request = { definition: { type: 'statefulsets.apps' }, oldObject: setOf(one), warnings };
    const check = async () => plugin.check!(request as never);
    await (one.isKept ? t.throwsAsync(check) : t.notThrowsAsync(check));
    t.is(warnings.length, Number(one.isKept));
  }
});

test('the manifests directory keeps the same StatefulSets', async (t) => {
  const types = [{ group: 'apps', version: 'v1', kind: 'StatefulSet', plural: 'statefulsets', namespaced: true }];
  for (const one of cases) {
    const get = async (path: string): Promise<object> => {
      if (path.endsWith('/db')) return setOf(one);
      if (path.endsWith('/shop')) return { metadata: { labels: { [FEDERATED_LABEL]: one.label } } };
      return { items: path.endsWith('/placements') ? [{ spec: { overrides: one.overrides } }] : [] };
    };
    const reports: string[] = [];
    const client = stubClient((_method, path) => get(path));
    const entry = { apiVersion: 'apps/v1', group: 'apps', kind: 'StatefulSet', namespace: 'shop', name: 'db' };
    await pruneObjects({ client, types, report: (text: string) => reports.push(text) } as never, 'db.yaml', [entry]);
    t.regex(reports.join(), one.isKept ? /kept StatefulSet/ : /pruned StatefulSet/);
  }
});

test("an operator's object may have claims in members, unlike those of Kubernetes and Troupe", (t) => {
  const mayDelete = (apiVersion: string) =>
    mayDeleteMemberClaims({ apiVersion, kind: 'A', metadata: { name: 'a' } }, []);
  t.true(mayDelete('postgresql.cnpg.io/v1'));
  for (const own of [
    'v1',
    'apps/v1',
    'gateway.networking.k8s.io/v1',
    'multicluster.x-k8s.io/v1alpha1',
    'troupe.dev/v1',
  ])
    t.false(mayDelete(own), own);
});
