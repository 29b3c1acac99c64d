/** Keeps a volume for each Database. The bug: a late cleanup deletes the volume of a new Database of the same name. */
import { type ObjectOf, operator, PersistentVolumeClaim, resource, s } from 'troupe/sdk';

const Database = resource('example.test/v1', 'Database', { spec: s.object({ version: s.string() }) });

export function define(hasBug: boolean) {
  const claimOf = ({ metadata: { name, uid } }: ObjectOf<typeof Database>) =>
    `${name}-${hasBug ? 'data' : uid.slice(0, 8)}`;
  return operator(Database, {
    name: 'databases',
    writes: [PersistentVolumeClaim],
    async reconcile(database, { client }) {
      const spec = { accessModes: ['ReadWriteOnce' as const], resources: { requests: { storage: '1Gi' } } };
      await client.apply(PersistentVolumeClaim.of(claimOf(database), { spec }));
    },
    finalize: (database, { client }) => client.delete(PersistentVolumeClaim, claimOf(database)),
  });
}
