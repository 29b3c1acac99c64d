/** The application of the kill check. It appends rows to its volume, and then acknowledges each outside the volume. */
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import type { LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { TEST_IMAGE } from '../../../../harness/cluster/images.js';

/** Touching the large file makes each pause long enough to be hit. */
const SCRIPT = `cd /data; [ -e large ] || head -c 24000000 /dev/urandom > large
while read row < /proc/sys/kernel/random/uuid; do echo $row >> rows && echo $row >> /acks/rows; touch large; sleep 0.1; done`;
export const WRITER_COMMAND = /^sh -c cd \/data;/;
export const CLAIM = 'data-db-0';

const podSpec = {
  terminationGracePeriodSeconds: 1,
  containers: [
    {
      name: 'db',
      image: TEST_IMAGE,
      command: ['sh', '-c', SCRIPT],
      volumeMounts: ['data', 'acks'].map((name) => ({ name, mountPath: `/${name}` })),
    },
  ],
  volumes: [{ name: 'acks', hostPath: { path: '/var/lib/acks', type: 'DirectoryOrCreate' } }],
};
export const WRITER = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'db' },
  spec: {
    selector: { matchLabels: { app: 'db' } },
    template: { metadata: { labels: { app: 'db' } }, spec: podSpec },
    volumeClaimTemplates: [
      {
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      },
    ],
  },
};

export const rowsIn = (directory: string): string[] =>
  existsSync(`${directory}/rows`) ? readFileSync(`${directory}/rows`, 'utf8').split('\n').slice(0, -1) : [];

export const acknowledgedRows = (machines: readonly LabMachine[]): string[] =>
  machines.flatMap((one) => rowsIn(one.fileIn('var/lib/acks')));

/** Matches the entries beside the volumes. */
export const findEntries = (machines: readonly LabMachine[], pattern: string): string[] =>
  globSync(machines.map((one) => one.fileIn(`var/lib/troupe-machine/node/claimed-volumes/${pattern}`)));

export function assertHasRows(what: string, found: readonly string[], expected: readonly string[]): void {
  const rows = new Set(found);
  assert.equal(expected.filter((row) => !rows.has(row)).length, 0, `${what} lacks acknowledged rows`);
}
