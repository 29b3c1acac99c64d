/** Notes on each of Helm's release records who has written it. See schemas/helm/record-writers.ts. */
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import { HELM_ATTEMPT } from '../../schemas/helm/helm-attempt.js';
import {
  ACCEPT,
  formatWriters,
  HELM_WRITERS,
  isRecord,
  parseWriters,
  writersTextOf,
} from '../../schemas/helm/record-writers.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../schemas/meta/object.js';

const LABELS = ['owner', 'name', 'status', 'version', HELM_ATTEMPT];

/** What Helm acts on. A backup tool or the garbage collector may change the rest without becoming a writer. */
const contentOf = (secret: KubeObject): unknown[] => [
  secret['data'],
  secret['stringData'],
  ...LABELS.map((label) => secret.metadata.labels?.[label]),
];

export const helmRecordWriters: AdmissionPlugin = {
  name: 'HelmRecordWriters',
  handles: ({ definition, operation }) => definition.type === 'secrets' && ['CREATE', 'UPDATE'].includes(operation),
  change({ object, oldObject, originator: { username: name, groups } }, round) {
    if (!object || !isRecord(object)) return undefined;
    const sent = writersTextOf(object);
    // The second round only restores an annotation that a webhook has dropped.
    if (round === 2 && sent !== undefined) return undefined;
    const old = sent === ACCEPT ? undefined : oldObject;
    // Earlier writers stay, because a later one may have kept their content.
    const text =
      old && deepEqual(contentOf(old), contentOf(object))
        ? writersTextOf(old)
        : formatWriters([...parseWriters(writersTextOf(old)), { name, groups }]);
    if (text === sent) return undefined;
    const annotations = { ...object.metadata.annotations, [HELM_WRITERS]: text ?? formatWriters([]) };
    return { ...object, metadata: { ...object.metadata, annotations } };
  },
};
