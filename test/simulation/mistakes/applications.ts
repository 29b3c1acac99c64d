/** What the operator deploys. */
import type { FederationStory, Kind } from '../federation/federation-story.js';
import { NAMESPACE } from '../federation/sim-member.js';

/** The name of each object of an application. */
export const APP = 'app';

export interface Application {
  /** The kind of the object with which the operator makes mistakes. */
  readonly kind: Kind;
  readonly workload?: Kind;
  /** Runs once, before the first `apply`. */
  prepare?(story: FederationStory): Promise<void>;
  /** Creates the objects that are missing. */
  apply(story: FederationStory): Promise<void>;
}

const CLAIM = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };

export const web: Application = {
  kind: 'Deployment',
  workload: 'Deployment',
  apply: (story) => story.run('Deployment', APP, 1, false),
};

export const database: Application = {
  kind: 'StatefulSet',
  workload: 'StatefulSet',
  apply: (story) =>
    story.run('StatefulSet', APP, 1, false, {
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: CLAIM }],
    }),
};

export const files: Application = {
  kind: 'PersistentVolumeClaim',
  workload: 'Deployment',
  async apply(story) {
    await story.create('PersistentVolumeClaim', APP, { spec: CLAIM });
    await story.run('Deployment', APP, 1, false, {
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: APP } }],
    });
  },
};

const containers = [{ name: APP, image: 'v1', command: ['true'] }];

export const migration: Application = {
  kind: 'Job',
  apply: (story) => story.create('Job', APP, { spec: { template: { spec: { restartPolicy: 'Never', containers } } } }),
};

/** The members had it first. */
export const adopted: Application = {
  kind: 'ConfigMap',
  async prepare(story) {
    for (const { api } of story.members)
      api.put({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace: NAMESPACE, name: APP } });
    await story.create('ConfigMap', APP, { metadata: { name: APP, annotations: { 'troupe.dev/adopt': 'true' } } });
  },
  apply: (story) => story.create('ConfigMap', APP, {}),
};

/** A custom resource, for which an operator in each member could keep data. */
export const operated: Application = {
  kind: 'Pool',
  prepare(story) {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = [{ name: 'v1', served: true, storage: true, schema }];
    return story.request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: 'pools.example.com' },
      spec: { group: 'example.com', scope: 'Namespaced', names: { kind: 'Pool', plural: 'pools' }, versions },
    });
  },
  apply: (story) => story.create('Pool', APP, { spec: { size: 0 } }),
};
