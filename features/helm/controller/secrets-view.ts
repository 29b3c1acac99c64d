/** What the Helm controller keeps of Secrets: the revisions of releases, and a digest of the others. */
import type { ViewSpec } from '../../../runtime/views/view.js';
import { writersTextOf } from '../../../schemas/helm/record-writers.js';
import { keyOf, type ObjectKey } from '../../../schemas/meta/object.js';
import { hashOf } from './chart-decision.js';
import { type Revision, revisionOf } from './release-history.js';

export interface SecretFacts {
  readonly release?: ObjectKey;
  readonly revision?: Revision;
  readonly writers?: string | undefined;
  /** Includes the UID, so that readers of a HelmChart's status cannot test guesses of the content. */
  readonly digest?: string;
}

export const secretsView: ViewSpec<SecretFacts> = {
  type: 'secrets',
  project(secret) {
    const { namespace, uid, labels } = secret.metadata;
    return labels?.['owner'] === 'helm' && labels['name']
      ? {
          release: keyOf(namespace, labels['name']),
          revision: revisionOf(secret),
          writers: writersTextOf(secret),
        }
      : { digest: hashOf([uid, (secret as { data?: object }).data]) };
  },
  indexes: { release: ({ release }) => (release ? [release] : []) },
};
