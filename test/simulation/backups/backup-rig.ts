/** A simulated cluster with backups enabled, three nodes, and a database with the claims `data` and `log`. */
// The product imports this on first use, which would take real time in the middle of a run.
import '../../../features/backups/controller/watch-backups.js';
import { backupDefinitions } from '../../../schemas/backups/backup-definitions.js';
import { BACKUP_API_VERSION, BACKUP_GROUP } from '../../../schemas/backups/backup-policy.js';
import { BACKUP_TYPE, type Backup, hasEnded } from '../../../schemas/backups/backup.js';
import { DIRECTORY_NODES } from '../../../schemas/kinds/storage/directory-volumes.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { ApiClient } from '../api-client.js';
import type { Cluster } from '../cluster.js';
import { RECOVERY_KEY, SimBackupNodes } from './sim-backup-nodes.js';

export const API = `/apis/${BACKUP_API_VERSION}`;
export const CORE = '/api/v1/namespaces/default';
export const CLAIMS = ['data', 'log'];
const PATIENCE_MS = 1_800_000;

export const podSpecOf = (claims: readonly string[]) => ({
  volumes: claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
  containers: [{ name: 'db', image: 'db:1', volumeMounts: claims.map((name) => ({ name, mountPath: `/${name}` })) }],
});

export class BackupRig {
  readonly client: ApiClient;
  readonly nodes: SimBackupNodes;
  #names = 0;

  constructor(
    readonly cluster: Cluster,
    count: (fault: string) => void,
  ) {
    this.client = new ApiClient(cluster, 'story');
    this.nodes = new SimBackupNodes(cluster, count);
  }

  async start(kind: 'Deployment' | 'StatefulSet'): Promise<void> {
    this.cluster.begin();
    for (let i = 0; i < 3; i++) this.nodes.add();
    for (const definition of backupDefinitions)
      await this.write('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
        ...definition,
        metadata: { name: definition.metadata.name },
      });
    for (const name of CLAIMS) await this.createClaim(name);
    const labels = { app: 'db' };
    const metadata = { labels, annotations: { 'simulated.troupe.dev/stop-delay': '4s' } };
    const spec = { selector: { matchLabels: labels }, template: { metadata, spec: podSpecOf(CLAIMS) } };
    await this.write('POST', `/apis/apps/v1/namespaces/default/${kind.toLowerCase()}s`, {
      metadata: { name: 'db' },
      spec,
    });
    await this.until('the database runs', () => this.all('pods').some(({ status }) => status.phase === 'Running'));
    await this.write('POST', '/api/v1/namespaces/kube-system/secrets', {
      metadata: { name: 'troupe-backup' },
      stringData: { 'recovery-key': RECOVERY_KEY },
    });
    await this.write('POST', `${API}/backuppolicies`, {
      apiVersion: BACKUP_API_VERSION,
      kind: 'BackupPolicy',
      metadata: { name: 'default' },
      spec: { target: '/backups', targetId: 'one', installation: 'first', keep: { last: 2 } },
    });
    await this.until(
      'a new policy starts a backup',
      () => this.own('backuppolicies', 'default')?.['status']?.lastSuccessTime,
    );
  }

  /** As `troupe backup resume` does in a restored copy of the cluster. */
  takeOver(): void {
    this.nodes.takeover = { position: { term: 1, sequence: 0 }, tag: 'takeover', installation: 'second', time: 'noon' };
  }

  createClaim(name: string, more = {}, namespace = 'default'): Promise<void> {
    const spec = {
      storageClassName: 'standard',
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '1Mi' } },
    };
    const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims`;
    return this.write('POST', path, { metadata: { name }, spec: { ...spec, ...more } });
  }

  /** Creates a BackupRun or a VolumeTransfer. `ended` returns its last status, or undefined if it was deleted. */
  async request(kind: 'BackupRun' | 'VolumeTransfer', spec: object, namespace = 'default') {
    const [plural, name] = [`${kind.toLowerCase()}s`, `request-${++this.#names}`];
    const path = `${API}/namespaces/${namespace}/${plural}`;
    await this.write('POST', path, { apiVersion: BACKUP_API_VERSION, kind, metadata: { name }, spec });
    const read = () => this.own(plural, `${namespace}/${name}`);
    return {
      read,
      cancel: () => this.write('DELETE', `${path}/${name}`),
      ended: async () => {
        await this.until(`a ${kind} ends`, () => !read() || hasEnded({ status: read()!['status'] }));
        return read()?.['status'];
      },
    };
  }

  async write(method: string, path: string, body?: object): Promise<void> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    for (let tries = 0; ; tries++, await this.client.sleep(500)) {
      const answer = await this.client.request(method, path, body, type);
      if (answer.kind === 'answered' && (answer.code < 300 || answer.code === (method === 'DELETE' ? 404 : 409)))
        return;
      if (tries === 200 || (answer.kind === 'answered' && answer.code === 422))
        throw new Error(`failed to ${method} ${path}: ${JSON.stringify(answer)}`);
    }
  }

  async until(promise: string, holds: () => unknown, patienceMs = PATIENCE_MS): Promise<void> {
    const { world } = this.cluster;
    for (const startMs = world.elapsedMs; !holds(); await this.client.sleep(200))
      if (world.elapsedMs - startMs > patienceMs) {
        const requests = ['backupruns', 'volumetransfers'].flatMap((plural) => this.all(`${plural}.${BACKUP_GROUP}`));
        world.broken(promise, requests.map(({ status }) => `${status?.phase}: ${status?.message}`).join('; '));
      }
  }

  readonly all = (type: string): KubeObject[] =>
    [...this.cluster.auditor.history.current(type).values()].flatMap(({ object }) => object ?? []);
  readonly get = (type: string, key: string): KubeObject | undefined =>
    this.cluster.auditor.history.current(type).get(key)?.object;
  readonly own = (plural: string, key: string) => this.get(`${plural}.${BACKUP_GROUP}`, key);
  readonly runs = (): Backup[] => this.all(BACKUP_TYPE) as Backup[];
  readonly recordOf = (claim: string) => this.own('volumebackups', `default/${claim}`)?.['status'];
  readonly volumeOf = (claim: string): string =>
    this.get('persistentvolumeclaims', `default/${claim}`)?.['spec'].volumeName;
  readonly nodeOf = (claim: string): string =>
    this.get('persistentvolumes', this.volumeOf(claim))!.metadata.annotations![DIRECTORY_NODES]!;
  readonly otherNodes = (): string[] => [...this.nodes.disks.keys()].filter((name) => name !== this.nodeOf('data'));
}
