/** Describes what an extension will be able to do, before it is deployed. */
import type { Extension } from '../../../sdk/definitions/extension.js';
import { formatLabelSelector } from '../../../schemas/meta/label-selector.js';
import { type Permission, permissionsOf } from '../../../sdk/manifests/permissions.js';
import { EXEMPT_NAMESPACES, operationsOf } from '../../../sdk/manifests/webhook-manifests.js';
import { columnsOf } from '../../../server/process/table.js';

const RUNS_PODS = /^(pods|deployments|replicasets|statefulsets|daemonsets|jobs|cronjobs)$/;

function notesOn(permissions: readonly Permission[]): string[] {
  const has = (resources: RegExp, ...wanted: readonly string[]) =>
    permissions.some(({ resource, verbs }) => resources.test(resource) && wanted.some((verb) => verbs.includes(verb)));
  return [
    ...(has(/^secrets$/, 'get', 'list') ? ['It can read Secrets.'] : []),
    ...(has(RUNS_PODS, 'create', 'patch')
      ? ['It can create or change pods, and so use any Secret or service account in their namespaces.']
      : []),
    ...(has(/^(cluster)?role(binding)?s$/, 'create', 'patch') ? ['It can grant its own permissions to others.'] : []),
  ];
}

function effectsOf(extension: Extension): string[] {
  if (extension.type === 'operator') return [];
  if (extension.type === 'scoring') {
    const pods = extension.pods ? `pods with ${formatLabelSelector(extension.pods)}` : 'all pods';
    return [`It influences the placement of ${pods}, with weight ${extension.weight ?? 1}.`];
  }
  const { kind, namespaces, selector, failurePolicy } = extension;
  const which = selector ? ` with ${formatLabelSelector(selector)}` : '';
  const actions = [...(extension.mutate ? ['change'] : []), ...(extension.validate ? ['reject'] : [])].join(' or ');
  const where = namespaces ? ` in ${namespaces.join(', ')}` : ` outside ${EXEMPT_NAMESPACES.join(', ')}`;
  return [
    `It sees and can ${actions} each ${operationsOf(extension).join(' and ')} of ${kind.plural}${which}${kind.namespaced ? where : ''}.`,
    `While it is down, those writes are ${failurePolicy === 'Fail' ? 'rejected' : 'admitted unchecked'}.`,
  ];
}

export function describeAccess(extension: Extension): string[] {
  const permissions = permissionsOf(extension);
  const rows = permissions.map(({ namespace, group, resource, name, verbs }) => [
    resource.replace(/^[^/]+/, (plural) => (group ? `${plural}.${group}` : plural)) + (name ? ` (only ${name})` : ''),
    namespace ?? '(all)',
    verbs.join(', '),
  ]);
  const table = columnsOf([['RESOURCE', 'NAMESPACE', 'VERBS'], ...rows]).map((row) => `  ${row}`);
  const head = `The extension ${extension.name} asks for`;
  return [
    ...(rows.length > 0 ? [`${head} these permissions:`, ...table] : [`${head} no API permissions.`]),
    ...notesOn(permissions),
    ...effectsOf(extension),
  ];
}
