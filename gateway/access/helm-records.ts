/**
 * Withholds from the Helm controller's Helm the release records whose writers would gain permissions through it. The
 * check is made on the very objects that a response contains, so no write can come between it and Helm's read.
 */
import { ForbiddenError } from '../../schemas/errors.js';
import { HELM_ATTEMPT } from '../../schemas/helm/helm-attempt.js';
import {
  ACCEPT,
  HELM_WRITERS,
  parseWriters,
  RECORD_PREFIX,
  UNKNOWN_WRITER,
  UNTRUSTED,
  weakerWriterNote,
  WRITERS_MAX,
  writersTextOf,
} from '../../schemas/helm/record-writers.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ResourceCall } from '../resource-call.js';
import { holdsPermissionsOf } from './holds-permissions.js';

/** Helm also lists all Secrets while it waits for one, and the records of other releases must not fail that. */
export const readsHelmRecords = ({ user, definition, path, query }: ResourceCall): boolean =>
  user.extra?.[HELM_ATTEMPT] !== undefined &&
  definition.type === 'secrets' &&
  (path.name?.startsWith(RECORD_PREFIX) ?? query.get('labelSelector').includes('owner=helm'));

/** Throws ForbiddenError. */
export async function checkHelmRecords(
  { deps, user }: ResourceCall,
  records: readonly { readonly object: KubeObject }[],
): Promise<void> {
  const trusted = new Set<string>();
  for (const { object } of records)
    for (const writer of parseWriters(writersTextOf(object))) {
      const id = JSON.stringify(writer);
      if (writer.name === user.name || trusted.has(id)) continue;
      if (writer.name === UNKNOWN_WRITER.name) throw refusal(object, 'it is not known who wrote it');
      if (trusted.size >= WRITERS_MAX) throw refusal(object, `the release has more than ${WRITERS_MAX} writers`);
      if (!(await holdsPermissionsOf(deps, writer, user))) {
        const note = (await holdsPermissionsOf(deps, user, writer)) ? weakerWriterNote(writer) : '';
        throw refusal(
          object,
          `${JSON.stringify(writer.name)} wrote it, and lacks permissions of ${JSON.stringify(user.name)}${note}`,
        );
      }
      trusted.add(id);
    }
}

const refusal = ({ metadata: { namespace, name } }: KubeObject, cause: string): ForbiddenError =>
  new ForbiddenError(
    { group: '', resource: 'secrets', name },
    `${UNTRUSTED}: ${cause}. Review it with \`helm get all --revision\`, then delete the Secret or run ` +
      `\`kubectl annotate secret ${name} -n ${namespace} --overwrite ${HELM_WRITERS}=${ACCEPT}\``,
  );
