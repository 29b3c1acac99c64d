/** Runs backups, restores and moves through the API, and verifies the data after each. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, readFileSync, rmSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import type { ClusterClient } from '../../../../../client/cluster-client.js';
import { accessTo } from '../../../../../features/backups/restic/repository-access.js';
import { hasEnded } from '../../../../../schemas/backups/backup.js';
import { BACKUP_API_VERSION } from '../../../../../schemas/backups/backup-policy.js';
import type { VolumeBackup } from '../../../../../schemas/backups/volume-backup.js';
import type { BareLab } from '../../../../../tools/lab/bare-lab.js';
import { until } from '../../../../harness/deadlines.js';
import { provideRestic } from '../../../../harness/programs/backup-programs.js';
import { acknowledgedRows, assertHasRows, CLAIM, findEntries, rowsIn } from './writer.js';

export type Operation = 'backup' | 'restore' | 'move';
type Request = { readonly status?: { readonly phase?: string; readonly message?: string } };

export const RECOVERY_FILE = 'var/lib/recovery';
export const DEADLINE_MS = 300_000;
const API = `/apis/${BACKUP_API_VERSION}/namespaces/default`;
const describe = ({ status }: Request): string => `${status?.phase}: ${status?.message}`;

export class Operations {
  /** The rows that a restore has rightly moved to the trash. */
  #replaced = new Set<string>();
  #backedUp: readonly string[] = [];
  #large: Buffer | undefined;
  #count = 0;

  constructor(
    private readonly lab: BareLab,
    private readonly client: ClusterClient,
  ) {}

  /** Returns the last status. `disturb` can read the current one, and returns when its victims are back. */
  async run(operation: Operation, disturb?: (status: () => string) => Promise<void>): Promise<string> {
    const {
      client,
      lab: { machines },
    } = this;
    const [before, name] = [this.#expectedRows(), `${operation}-${++this.#count}`];
    const from = machines.find((one) => findEntries([one], 'default_*').length > 0)!;
    const to = operation === 'move' ? machines.find((one) => one !== from)! : from;
    const kind = operation === 'backup' ? 'BackupRun' : 'VolumeTransfer';
    const spec =
      operation === 'backup'
        ? {}
        : {
            action: operation === 'move' ? 'Move' : 'Restore',
            claims: [{ name: CLAIM }],
            node: to.plan.name,
            leaveHostPaths: true,
          };
    const path = `${API}/${kind.toLowerCase()}s`;
    let status = '';
    const watch = await client.open('GET', path, { query: { watch: 'true', fieldSelector: `metadata.name=${name}` } });
    createInterface({ input: watch })
      .on('error', () => {})
      .on('line', (line) => (status = describe(JSON.parse(line).object)));
    await client.json('POST', path, { body: { apiVersion: BACKUP_API_VERSION, kind, metadata: { name }, spec } });
    await disturb?.(() => status);
    watch.destroy();
    const ended = await until(
      () => client.get<Request>(`${path}/${name}`).catch((): Request => ({})),
      hasEnded,
      DEADLINE_MS,
    );
    const isComplete = ended.status?.phase === 'Complete';
    const [volume, ...others] = findEntries(machines, 'default_*');
    assert.deepEqual([volume, ...others], findEntries([isComplete ? to : from], 'default_*'), describe(ended));
    assert.deepEqual(findEntries(machines, '.{hold,fetched,replaced}-*'), []);
    await this.awaitWrites();
    if (isComplete && operation === 'restore') this.#checkRestored(volume!, before);
    const expected = this.#expectedRows();
    assertHasRows('the volume', rowsIn(volume!), expected);
    const large = readFileSync(`${volume}/large`);
    assert.ok(large.equals((this.#large ??= large)), 'the large file has changed');
    if (!disturb) assert.ok(isComplete, describe(ended));
    if (operation === 'backup') await this.#checkSnapshot(isComplete ? before : []);
    return describe(ended);
  }

  /** Fails if the pod is frozen, or cannot start. */
  async awaitWrites(): Promise<void> {
    const count = async () => acknowledgedRows(this.lab.machines).length;
    const before = await count();
    await until(count, (now) => now > before + 1, DEADLINE_MS);
  }

  #checkRestored(volume: string, before: readonly string[]): void {
    const all = new Set(acknowledgedRows(this.lab.machines));
    const rows = rowsIn(volume);
    assert.deepEqual(rows.slice(0, this.#backedUp.length), this.#backedUp);
    assert.ok(
      before.some((row) => !rows.includes(row)),
      'the restore has replaced nothing',
    );
    this.#replaced = all;
    for (const row of rows) all.delete(row);
    assertHasRows('the trash', findEntries(this.lab.machines, '.deleted-*').flatMap(rowsIn), [...this.#replaced]);
  }

  /** Restores the catalog's newest snapshot with plain restic. */
  async #checkSnapshot(expected: readonly string[]): Promise<void> {
    const { machines, directory, network } = this.lab;
    const { repository, id } = (
      await this.client.get<VolumeBackup>(`${API}/volumebackups/${CLAIM}`)
    ).status!.snapshots!.at(-1)!;
    const { target, credentials, password } = accessTo(
      JSON.parse(readFileSync(machines[0]!.fileIn(RECOVERY_FILE), 'utf8')),
      repository,
    );
    const env = { PATH: process.env['PATH'], ...credentials, RESTIC_PASSWORD: password };
    const out = `${directory}/restored`;
    rmSync(out, { recursive: true, force: true });
    const args = ['--no-cache', '--no-lock', `--repo=${target}/${repository}`, 'restore', id, `--target=${out}`];
    await promisify(execFile)('nsenter', [`--net=/proc/${network.pid}/ns/net`, await provideRestic(), ...args], {
      env,
    });
    const [restored] = globSync(`${out}/*`);
    this.#backedUp = rowsIn(restored!);
    assertHasRows('the snapshot', this.#backedUp, expected);
    assert.ok(readFileSync(`${restored}/large`).equals(this.#large!), "the snapshot's large file differs");
  }

  readonly #expectedRows = (): string[] =>
    acknowledgedRows(this.lab.machines).filter((row) => !this.#replaced.has(row));
}
