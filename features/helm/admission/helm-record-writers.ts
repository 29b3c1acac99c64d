/** Notes on each of Helm's release records who has written it. See schemas/helm/record-writers.ts. */
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import { HELM_ATTEMPT } from '../../../schemas/helm/helm-attempt.js';
import {
  ACCEPT,
  formatWriters,
  HELM_WRITERS,
  isRecord,
  parseWriters,
  writersTextOf,
} from '../../../schemas/helm/record-writers.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { AdmissionAuthorizer } from '../../../admission/permissions/process-authorizer.js';

const LABELS = ['owner', 'name', 'status', 'version', HELM_ATTEMPT];

/** What Helm acts on. A backup tool or the garbage collector may change the rest without becoming a writer. */
const contentOf = (secret: KubeObject): unknown[] => [
  secret['data'],
  secret['stringData'],
  ...LABELS.map((label) => secret.metadata.labels?.[label]),
];

export const helmRecordWriters = (authorizer: AdmissionAuthorizer): AdmissionPlugin => ({
  name: 'HelmRecordWriters',
  handles: ({ definition, operation }) => definition.type === 'secrets' && ['CREATE', 'UPDATE'].includes(operation),
  change({ object, oldObject, originator, warnings }, round) {
    const { username: name, groups } = originator;
    if (!object || !isRecord(object)) return undefined;
    const sent = writersTextOf(object);
    const onlyWriter = formatWriters([{ name, groups }]);
    // This is what the first round makes of an acceptance.
    if (round === 2 && sent === onlyWriter) return undefined;
    const withWriter = (text: string | undefined): string => formatWriters([...parseWriters(text), { name, groups }]);
    // Otherwise a restore from a backup would accept every record.
    if (!oldObject && sent !== undefined && sent !== ACCEPT)
      return mayNameWriters(authorizer, originator).then((may) =>
        annotated(object, may ? withWriter(sent) : onlyWriter),
      );
    // On other Secrets, anyone can set the annotation.
    const old = sent !== ACCEPT && oldObject && isRecord(oldObject) ? oldObject : undefined;
    if (!old) return annotated(object, onlyWriter);
    if (sent?.startsWith('[') === false) warnings.push(`${HELM_WRITERS} can only be set to "${ACCEPT}"`);
    // Earlier writers stay, because a later one may have kept their content.
    const isSame = deepEqual(contentOf(old), contentOf(object));
    return annotated(object, isSame ? writersTextOf(old) : withWriter(writersTextOf(old)));
  },
});

function annotated(object: KubeObject, text: string | undefined): KubeObject | undefined {
  if (text === writersTextOf(object)) return undefined;
  const annotations = { ...object.metadata.annotations, [HELM_WRITERS]: text ?? formatWriters([]) };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** A rollback may run as a writer, so naming one amounts to impersonation. */
async function mayNameWriters(
  authorizer: AdmissionAuthorizer,
  { username, uid, groups, extra }: AdmissionRequest['originator'],
): Promise<boolean> {
  const question = { user: { name: username, uid, groups, extra }, verb: 'impersonate', group: '', version: 'v1' };
  const all = { subresource: undefined, namespace: undefined, name: undefined };
  for (const resource of ['users', 'groups'])
    if (!(await authorizer.authorize({ ...question, ...all, resource })).allowed) return false;
  return true;
}
