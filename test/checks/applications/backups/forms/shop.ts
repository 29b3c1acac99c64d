/** A workload with a claim and a Secret, and the steps that every form of cluster must pass with it. */
import assert from 'node:assert/strict';
import { type Backup, hasEnded } from '../../../../../schemas/backups/backup.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';
import { type KubectlSession } from '../../../../harness/cluster/kubectl-session.js';
import { until } from '../../../../harness/deadlines.js';

/** Runs `troupe`, and returns its output. Rejects if it fails. */
export type Troupe = (...args: string[]) => Promise<string>;

const LONG_MS = 240_000;
const labels = { app: 'db' };
const container = {
  name: 'db',
  image: TEST_IMAGE,
  command: ['sleep', '9999'],
  volumeMounts: [{ name: 'data', mountPath: '/data' }],
};
const database = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db' },
  spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { terminationGracePeriodSeconds: 1, containers: [container] } },
    volumeClaimTemplates: [
      {
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      },
    ],
  },
};
const DESCRIBE = 'md5sum *; stat -c %n:%u:%g:%a *';

export class Shop {
  #saved = '';

  constructor(
    private readonly kubectl: KubectlSession,
    private readonly troupe: Troupe,
  ) {}

  /** The second backup skips the large file. */
  async fillAndBackUp(enableArguments: readonly string[]): Promise<void> {
    await this.kubectl.apply(database);
    await this.kubectl.ok('create secret generic till --from-literal=pin=4711');
    await this.exec('head -c 20000000 /dev/urandom > large; chown 70:71 large; chmod 600 large');
    await this.troupe('backup', 'enable', ...enableArguments);
    const list = () => this.kubectl.get('backupruns -A');
    const { items } = await until<{ items: Backup[] }>(list, (runs) => runs.items.some(hasEnded), LONG_MS);
    assert.equal(items[0]!.status?.phase, 'Complete', items[0]!.status?.message);
    this.#saved = await this.exec(`echo paid > order; ${DESCRIBE}`);
    await this.troupe('backup', 'now');
  }

  async restoreVolume(): Promise<void> {
    await this.exec('rm large; echo lost > order');
    await this.troupe('volume', 'restore', 'default/data-db-0', '--yes');
    await this.assertIntact();
  }

  async assertIntact(): Promise<void> {
    assert.equal(await this.exec(DESCRIBE), this.#saved);
    assert.equal(atob((await this.kubectl.get('secret till')).data.pin), '4711');
  }

  /** Waits until the pod runs. */
  async exec(script: string): Promise<string> {
    const isUp = async () => (await this.kubectl.run('exec db-0 -- echo up')).stdout.trim() === 'up';
    await until(isUp, Boolean, LONG_MS);
    return this.kubectl.ok(['exec', 'db-0', '--', 'sh', '-ec', `cd /data; ${script}`]);
  }
}
