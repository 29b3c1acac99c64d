/**
 * A small sample of what real operators and charts install. `npm run check -- operators DIR` runs the same checks on
 * their own manifests.
 */
import path from 'node:path';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { root } from '../../harness/source-rules.js';
import { checkDefinition } from './operators/check-definition.js';
import { checkManifests } from './operators/check-manifests.js';
import { manifestsIn } from './operators/manifests.js';

const onTroupe = await onCluster();
const { definitions, objects } = manifestsIn(path.join(root, 'test/integration/clients/operators/manifests'));
const [definition] = definitions;

onTroupe("kubectl applies an operator's CRD and its chart's manifests unchanged", async (t, { k }) => {
  const bad = (findings: Readonly<Record<string, string>>) =>
    Object.entries(findings).filter(([, said]) => said !== '');
  t.deepEqual(bad(await checkDefinition(k, definition!, [])), []);
  t.deepEqual(bad(await checkManifests(k, objects)), []);
  await k.ok(`delete crd ${definition!.metadata.name} --timeout=30s`);
});
