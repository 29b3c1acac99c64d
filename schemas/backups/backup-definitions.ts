/** The CRDs of backup.troupe.dev, which are installed on first use. */
import type { CustomResourceDefinition } from '../custom/definition.js';
import { withSchemaRevision } from '../custom/schema-revision.js';
import { BACKUP_GROUP, POLICY_NAME } from './backup-policy.js';
import { SNAPSHOT_ID_PATTERN } from './snapshot-order.js';
import { TRANSFER_CLAIMS_MAX } from './volume-transfer.js';

const text = (description: string) => ({ description, type: 'string', minLength: 1, maxLength: 1_024 });
const name = (description: string) => ({ ...text(description), maxLength: 253, pattern: '^[a-z0-9][a-z0-9.-]*$' });
const time = (description: string) => ({ description, type: 'string', format: 'date-time' });
const flag = (description: string) => ({ description, type: 'boolean' });
const rules = (...all: [string, string][]) => ({
  'x-kubernetes-validations': all.map(([rule, message]) => ({ rule, message })),
});
const byName = (description: string, maxItems: number, properties: object) => ({
  description,
  type: 'array',
  maxItems,
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': ['name'],
  items: { type: 'object', required: ['name'], properties },
});
const SCHEMA_REVISION = 1;
const IMMUTABLE: [string, string] = ['self == oldSelf', 'spec is immutable'];
/** The maximum keeps a claim's catalog well below the size limit of objects. */
const kept = { type: 'integer', minimum: 0, maximum: 100 };

function define(
  kind: string,
  plural: string,
  columns: Readonly<Record<string, string>>,
  schema: object,
  spec?: object,
): CustomResourceDefinition {
  const properties = {
    apiVersion: { type: 'string' },
    kind: { type: 'string' },
    metadata: { type: 'object' },
    ...(spec && { spec: { type: 'object', ...spec } }),
    status: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
  };
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    subresources: { status: {} },
    additionalPrinterColumns: [
      ...Object.entries(columns).map(([title, jsonPath]) => ({ name: title, type: 'string', jsonPath })),
      { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
    ],
    schema: { openAPIV3Schema: { ...schema, type: 'object', properties } },
  };
  const names = { kind, plural, singular: kind.toLowerCase(), listKind: `${kind}List` };
  const scope = kind === 'BackupPolicy' ? 'Cluster' : 'Namespaced';
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${BACKUP_GROUP}`, uid: '', resourceVersion: '', creationTimestamp: '' },
    spec: { group: BACKUP_GROUP, scope, names, versions: [version] },
  } as CustomResourceDefinition;
}

const progress = { Phase: '.status.phase', Message: '.status.message' };

export const backupDefinitions: readonly CustomResourceDefinition[] = [
  define(
    'BackupPolicy',
    'backuppolicies',
    { Target: '.spec.target', Schedule: '.spec.schedule', 'Last Success': '.status.lastSuccessTime' },
    {
      description: 'Where, when and for how long the cluster is backed up. `troupe backup enable` creates it.',
      required: ['spec'],
      ...rules([`self.metadata.name == '${POLICY_NAME}'`, `the name must be "${POLICY_NAME}"`]),
    },
    {
      required: ['target', 'targetId', 'installation'],
      properties: {
        target: text('A directory, or an s3: or sftp: address.'),
        targetId: text("The ID of the target's cluster repository."),
        installation: text('The installation that may write to the target. `troupe backup resume` sets it.'),
        schedule: { ...text('A schedule in the format of CronJobs.'), default: '0 3 * * *' },
        timeZone: text("The schedule's time zone. By default, UTC."),
        keep: {
          description: 'How many of the last snapshots are kept, and for how many periods the first one is.',
          type: 'object',
          default: { last: 5, daily: 7, weekly: 4, monthly: 6 },
          properties: {
            last: { ...kept, minimum: 1, default: 5 },
            hourly: kept,
            daily: kept,
            weekly: kept,
            monthly: kept,
            yearly: kept,
          },
        },
        pauseLimitSeconds: {
          description: 'How long a pod may be frozen.',
          type: 'integer',
          minimum: 1,
          maximum: 600,
          default: 10,
        },
        nodesAtOnce: {
          description: 'How many nodes back up at the same time. By default 8, or 4 for SFTP.',
          type: 'integer',
          minimum: 1,
          maximum: 64,
        },
        suspend: flag('Stops all writes to the target. Restores still work.'),
        sites: byName('Limits for the nodes of sites.', 5_000, {
          name: name('A Site.'),
          exclude: flag("Skips the site's claims."),
          kibPerSecond: { description: "Each node's bandwidth.", type: 'integer', minimum: 1, maximum: 2 ** 30 },
        }),
      },
    },
  ),
  define(
    'BackupRun',
    'backupruns',
    progress,
    { description: "A request to back up the namespace's claims, and then the cluster's objects and keys." },
    {
      default: {},
      ...rules(IMMUTABLE),
      properties: {
        allNamespaces: flag('Backs up the claims of all namespaces. Allowed only in kube-system.'),
        missingSince: time('Leaves out the claims that have a snapshot from this time or later.'),
      },
    },
  ),
  define(
    'VolumeBackup',
    'volumebackups',
    { Result: '.status.result', Time: '.status.time', Message: '.status.message' },
    { description: 'The snapshots of the claim with the same name, and the result of its last backup.' },
  ),
  define(
    'VolumeTransfer',
    'volumetransfers',
    { Action: '.spec.action', ...progress },
    {
      description: 'A request to restore or move claims. Deleting it before the phase Switching undoes it.',
      required: ['spec'],
    },
    {
      required: ['action', 'claims'],
      ...rules(
        IMMUTABLE,
        ["self.action != 'Move' || has(self.node)", 'a move needs a node'],
        [
          "self.action != 'Move' || !has(self.at) && self.claims.all(c, !has(c.from) && !has(c.empty))",
          'at, from and empty are only for a restore',
        ],
        ['self.claims.all(c, !has(c.from) || !has(c.empty))', 'from and empty exclude each other'],
        [
          "self.claims.all(c, !has(c.snapshot) || self.action == 'Restore' && !has(c.empty))",
          'snapshot is only for a restore, and excludes empty',
        ],
      ),
      properties: {
        action: { ...text('Restore or Move.'), enum: ['Restore', 'Move'] },
        claims: {
          minItems: 1,
          ...byName('The claims. A move adds those that share a pod with them.', TRANSFER_CLAIMS_MAX, {
            name: name('A restore replaces the data of a bound claim, and creates a missing one.'),
            from: name("Restores a copy of this claim's snapshot."),
            snapshot: { ...text('Restores the snapshot whose ID begins with this.'), pattern: SNAPSHOT_ID_PATTERN },
            empty: flag('Restores an empty volume.'),
          }),
        },
        node: name('Where the claims will be. Needs the permission to update PersistentVolumes.'),
        leaveHostPaths: flag('Moves although the pods write to host paths, which stay behind.'),
        onlyIfLost: flag('Fails if another node that has one of the volumes is not lost, or returns meanwhile.'),
        at: time('Restores the newest snapshots that are not after this time.'),
      },
    },
  ),
].map((definition) => withSchemaRevision(SCHEMA_REVISION, definition));
