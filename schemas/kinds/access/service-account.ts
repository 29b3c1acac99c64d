/** v1 ServiceAccount. */
import { validateObjectMeta } from '../../meta/metadata-validation.js';
import { dns1123Subdomain } from '../../meta/names.js';
import type { ServiceAccount } from '../../meta/object.js';
import { AGE_COLUMN, ageCell, column, defineKind, NAME_COLUMN } from '../define-kind.js';

const RULES = { namespaced: true, nameRule: dns1123Subdomain };

/** Reduces secret references to their names; their other fields have no meaning. */
function keepSecretNames(account: ServiceAccount): void {
  if (account.secrets) account.secrets = account.secrets.map(({ name }) => (name ? { name } : {}));
}

const ENFORCE_MOUNTABLE = 'kubernetes.io/enforce-mountable-secrets';

function warningsOf(account: ServiceAccount, previous?: ServiceAccount): string[] {
  const isSet = (one?: ServiceAccount) => one?.metadata.annotations?.[ENFORCE_MOUNTABLE] !== undefined;
  const text = 'deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets';
  return isSet(account) && !isSet(previous) ? [`metadata.annotations[${ENFORCE_MOUNTABLE}]: ${text}`] : [];
}

export const serviceAccount = defineKind<ServiceAccount>({
  group: '',
  version: 'v1',
  kind: 'ServiceAccount',
  plural: 'serviceaccounts',
  shortNames: ['sa'],
  schema: 'io.k8s.api.core.v1.ServiceAccount',
  subresources: [
    {
      name: 'token',
      group: 'authentication.k8s.io',
      version: 'v1',
      kind: 'TokenRequest',
      verbs: ['create'],
    },
  ],
  prepareForCreate: keepSecretNames,
  prepareForUpdate: keepSecretNames,
  validate: (object: ServiceAccount) => validateObjectMeta(object.metadata, RULES),
  warningsOf,
  columns: [NAME_COLUMN, column('Secrets', 'Number of secrets that pods of this account may use.'), AGE_COLUMN],
  cells: (object: ServiceAccount, nowMs) => [object.metadata.name, object.secrets?.length ?? 0, ageCell(object, nowMs)],
});
