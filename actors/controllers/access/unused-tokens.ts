/** Views and predicates for finding unused ServiceAccount token Secrets. Pure. */
import type { ViewSpec } from '../../../runtime/views/view.js';
import { dayOf, INVALID_SINCE, LAST_USED, TOKEN_SECRET } from '../../../schemas/kinds/access/token-use.js';
import { keyOf, type ObjectKey } from '../../../schemas/meta/object.js';
import { parseTime } from '../../../schemas/meta/time.js';

export interface TokenSecret {
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly account: ObjectKey;
  /** '' if the Secret has no such annotation. */
  readonly accountUid: string;
  readonly createdOn: string;
  /** This field and the next are dates (YYYY-MM-DD), or '' if the label is absent. */
  readonly lastUsed: string;
  readonly invalidSince: string;
}

export const tokenSecretsView: ViewSpec<TokenSecret> = {
  type: 'secrets',
  concerns: (_, { type }) => type === TOKEN_SECRET,
  project({ metadata }) {
    const { name, namespace, uid, resourceVersion, annotations = {}, labels = {}, creationTimestamp } = metadata;
    return {
      name,
      uid,
      resourceVersion,
      account: keyOf(namespace, annotations['kubernetes.io/service-account.name'] ?? ''),
      accountUid: annotations['kubernetes.io/service-account.uid'] ?? '',
      createdOn: dayOf(parseTime(creationTimestamp)),
      lastUsed: labels[LAST_USED] ?? '',
      invalidSince: labels[INVALID_SINCE] ?? '',
    };
  },
};

const isDay = (text: string): boolean => /^\d{4}-\d\d-\d\d$/.test(text);

/** Whether the token was created and last used before the day `cutoff`. A malformed date counts as in use. */
export const isUnused = ({ createdOn, lastUsed }: TokenSecret, cutoff: string): boolean =>
  createdOn < cutoff && (lastUsed === '' || (isDay(lastUsed) && lastUsed < cutoff));

export const isInvalidated = ({ invalidSince }: TokenSecret): boolean => isDay(invalidSince);

/** Returns every string below a field whose name contains "secret". A false positive is safer than a missed use. */
function secretsIn(value: unknown, isSecret = false): string[] {
  if (typeof value === 'string') return isSecret ? [value] : [];
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) => secretsIn(inner, isSecret || /secret/i.test(field)));
}

interface PodSecrets {
  readonly keys: readonly ObjectKey[];
}

/** The `secret` index finds pods by the key of a Secret that they may reference. */
export const podSecretsView: ViewSpec<PodSecrets> = {
  type: 'pods',
  project: ({ metadata, spec }) => ({ keys: secretsIn(spec).map((name) => keyOf(metadata.namespace, name)) }),
  indexes: { secret: ({ keys }) => keys },
};
