/** Builds the copy of a cluster whose pods run on given nodes, without starting a control plane. */
import { revisionData } from '../../../actors/controllers/workloads/revision-data.js';
import { COPIED_FIELDS } from '../../../chaos/rehearse/copied-fields.js';
import { Sanitizer } from '../../../chaos/rehearse/sanitizer.js';
import type { Source } from '../../../chaos/rehearse/source.js';
import { setLastApplied } from '../../../schemas/apply/last-applied.js';
import { kindOfObject } from '../../../schemas/kind-registry.js';
import { controllerRef, keyOfObject, type KubeObject, type Pod } from '../../../schemas/meta/object.js';
import { anApp, aNode, anObject, type App, inShop } from '../fixtures/rehearsal-manifests.js';

const CREATED = '2031-05-01T00:00:00Z';
const conditions = [
  { type: 'PodScheduled', status: 'True', lastTransitionTime: CREATED },
  { type: 'Ready', status: 'True', lastTransitionTime: '2031-05-01T00:00:20Z' },
];
const tolerations = [
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 300 },
];

/** Adds what the controllers of a real cluster have written. */
function markRolledOut(deployment: KubeObject, set: KubeObject, replicas: number): void {
  const prefix = 'deployment.kubernetes.io/';
  const counts = { observedGeneration: 1, replicas, readyReplicas: replicas, availableReplicas: replicas };
  const reasons = Object.entries({ Available: 'MinimumReplicasAvailable', Progressing: 'NewReplicaSetAvailable' });
  const met = reasons.map(([type, reason]) => ({ type, reason, status: 'True', lastTransitionTime: CREATED }));
  deployment['status'] = { ...counts, updatedReplicas: replicas, conditions: met };
  deployment.metadata.annotations![`${prefix}revision`] = '1';
  set['status'] = { ...counts, fullyLabeledReplicas: replicas };
  set.metadata.annotations = {
    [`${prefix}revision`]: '1',
    [`${prefix}desired-replicas`]: `${replicas}`,
    [`${prefix}max-replicas`]: `${Math.ceil(1.25 * replicas)}`,
  };
}

export class SettledCluster {
  readonly objects: KubeObject[] = [];

  /** The nodes n0, n1, … are in the zones a, b, c, a, … */
  constructor(nodes: number) {
    for (let i = 0; i < nodes; i++) this.add(aNode(`n${i}`, 'abc'[i % 3]!));
    for (const name of ['kube-system', 'shop'])
      this.add(anObject('v1', 'Namespace', { name }, { spec: { finalizers: ['kubernetes'] } }));
  }

  add(object: KubeObject): KubeObject {
    Object.assign(object.metadata, { uid: `uid-${this.objects.length}`, creationTimestamp: CREATED, generation: 1 });
    this.objects.push(object);
    return object;
  }

  /** Adds a workload with a pod on each of the nodes. The pods took 20 s to become ready. */
  run(name: string, nodes: readonly number[], app: App = {}): Pod[] {
    const manifest = anApp(name, { replicas: nodes.length, ...app });
    let owner = this.add(setLastApplied(manifest, manifest));
    const { template, selector, replicas } = owner['spec'];
    const revision = `${name}-1`;
    const labels = { app: name, ...(app.kind && { 'controller-revision-hash': revision }) };
    const child = (own: string) => ({ ...inShop(own), labels, ownerReferences: [controllerRef(owner)] });
    if (owner.kind === 'Deployment') {
      const set = anObject('apps/v1', 'ReplicaSet', child(revision), { spec: { template, selector, replicas } });
      markRolledOut(owner, set, nodes.length);
      owner = this.add(set);
    } else if (owner.kind !== 'Job')
      this.add(
        anObject('apps/v1', 'ControllerRevision', child(revision), { revision: 1, data: revisionData(template) }),
      );
    return nodes.map((node, i) => {
      const priority = app.pod?.priorityClassName ? 1_000 : 0;
      const spec = { tolerations, ...template.spec, priority, nodeName: `n${node}` };
      const status = { phase: 'Running', conditions };
      return this.add(anObject('v1', 'Pod', child(`${name}-${i}`), { spec, status })) as Pod;
    });
  }

  get source(): Source {
    const [sanitizer, originals] = [new Sanitizer(), new Map<string, KubeObject>()];
    const objects: Record<string, KubeObject[]> = Object.fromEntries(
      Object.keys(COPIED_FIELDS).map((type) => [type, []]),
    );
    for (const object of this.objects) {
      const definition = kindOfObject(object)!;
      originals.set(`${definition.type} ${keyOfObject(object)}`, object);
      objects[definition.type]?.push(sanitizer.sanitize(definition, object));
    }
    const copy = { takenAt: '2031-05-02T00:00:00Z', isTroupe: false, unreadable: [], objects };
    return { copy, namespace: 'shop', sanitizer, originals, releaseObjects: { objects: [], unlisted: [] } };
  }
}
