import { text } from 'node:stream/consumers';
import test from 'ava';
import { findDumpCommand } from '../../../../../features/backups/snapshot/dump-command.js';
import { withDumpOutput } from '../../../../../features/backups/snapshot/dump-output.js';
import type { ContainerRuntime } from '../../../../../node-agent/containers/container-runtime.js';
import type { PodWorker } from '../../../../../node-agent/pod/pod-worker.js';
import { BACKUP_COMMAND, BACKUP_CONTAINER } from '../../../../../schemas/backups/volume-backup.js';
import { streamChannel } from '../../../../../schemas/messages/node-link.js';
import { ManualClock } from '../../../../harness/stage/manual-clock.js';

const DISK_BYTES = 300_000;
const random = { next: () => 0, uuid: () => '<end>', bytes: () => new Uint8Array() };

/** Without an exit code, the command hangs. */
function dump(chunks: readonly string[], code: number | undefined, clock = new ManualClock()): Promise<string> {
  const exec: ContainerRuntime['exec'] = async (_id, _options, stream) => {
    await stream.write(streamChannel.stderr, Buffer.from('no such\ndatabase\n'));
    for (const chunk of chunks) await stream.write(streamChannel.stdout, Buffer.from(chunk));
    return code ?? stream.closed.then(() => 137);
  };
  return withDumpOutput(
    { runtime: { exec } as ContainerRuntime, clock, random },
    { pod: 'shop/db', containerId: '1', command: ['dump'] },
    DISK_BYTES,
    text,
  );
}

test('a dump is the standard output up to the marker, however it is split', async (t) => {
  t.is(await dump('a <en row<end>'.split(''), 0), 'a <en row');
  t.is(await dump(['x'.repeat(200_000), 'y<end>late', 'r'], 0), `${'x'.repeat(200_000)}y`);
});

test('the output of a failed, empty or truncated dump never ends', async (t) => {
  await t.throwsAsync(dump(['some rows'], 2), {
    message: 'the backup command of pod shop/db exited with code 2: no such database',
  });
  await t.throwsAsync(dump(['<end>'], 0), { message: /wrote nothing/ });
  await t.throwsAsync(dump(['some rows'], 0), { message: /before the end of the output/ });
});

test("a dump that outgrows its node's disk is stopped", async (t) => {
  t.is((await dump(['x'.repeat(DISK_BYTES), '<end>'], 0)).length, DISK_BYTES);
  await t.throwsAsync(dump(['x'.repeat(DISK_BYTES), 'and more rows'], undefined), { message: /wrote more than the/ });
  await t.throwsAsync(dump(['x'.repeat(DISK_BYTES), 'y<end>'], 0), { message: /wrote more than the/ });
});

test('a dump that hangs fails', async (t) => {
  const clock = new ManualClock();
  const failed = t.throwsAsync(dump(['some rows'], undefined, clock), { message: /did not finish within 6 hours/ });
  await clock.advance(6 * 3_600_000);
  await failed;
});

function find(annotations: Record<string, string>, namespace = 'shop') {
  const spec = {
    containers: [{ name: 'proxy' }, { name: 'db', volumeMounts: [{ name: 'data' }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'db' } }],
  };
  const container = (id: string) => (id === 'other' ? undefined : { current: { id, state: 'running' } });
  const worker = { key: 'shop/db', pod: { metadata: { namespace, annotations }, spec }, container };
  return findDumpCommand([worker as unknown as PodWorker], { namespace: 'shop', claim: 'db', volume: 'pv' });
}

test('the command runs in the named container, or in the first that mounts the claim', (t) => {
  t.like(find({ [BACKUP_COMMAND]: '[ -e f ] && cat f' }), {
    containerId: 'db',
    command: ['sh', '-c', '[ -e f ] && cat f'],
  });
  t.like(find({ [BACKUP_COMMAND]: '["cat", "f"]', [BACKUP_CONTAINER]: 'proxy' }), {
    containerId: 'proxy',
    command: ['cat', 'f'],
  });
});

test('a missing or invalid command or container is an error', (t) => {
  t.throws(() => find({}), { message: /has the annotation/ });
  t.throws(() => find({ [BACKUP_COMMAND]: 'dump' }, 'another-namespace'), { message: /has the annotation/ });
  t.throws(() => find({ [BACKUP_COMMAND]: '[1]' }), { message: /array of strings/ });
  t.throws(() => find({ [BACKUP_COMMAND]: 'dump', [BACKUP_CONTAINER]: 'other' }), { message: /no running container/ });
});
