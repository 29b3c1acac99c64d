/** Runs one Job for each Backup. The bug: with a generated name, a create that is retried succeeds twice. */
import { Job, operator, resource, s } from 'troupe/sdk';

const Backup = resource('example.test/v1', 'Backup', { spec: s.object({ database: s.string() }) });

const containers = [{ name: 'backup', image: 'example.test/backup:1' }];
const spec = { template: { spec: { containers, restartPolicy: 'Never' as const } } };

export const define = (hasBug: boolean) =>
  operator(Backup, {
    name: 'backups',
    owns: [Job],
    writes: [Job],
    async reconcile({ metadata: { name } }, { children, client, owner }) {
      if (children(Job).size > 0) return;
      const metadata = { ownerReferences: [owner], ...(hasBug && { generateName: `${name}-` }) };
      await client.create(Job.of(hasBug ? '' : name, { metadata, spec }));
    },
  });
