/** Turns named and anonymous volumes into claims, or into what their `driver_opts` describe. */
import { dns1123Subdomain } from '../../schemas/meta/names.js';
import type { KeyPath, Mount, Volume } from '../project.js';
import { planHostPath } from './bind-mounts.js';
import { anonymousClaimName, slugOf, uniqueName } from '../../schemas/stacks/object-names.js';
import type { PlannedMount } from './planned-mount.js';
import { isGlobal, replicasOf } from './run-mode.js';
import { convertLabels, entryOf, manifestOf, type Metadata, projectScopeOf, type ServiceScope } from './scope.js';
import { planTmpfs } from './tmpfs.js';
import { BACKUP_METHOD } from '../../schemas/backups/volume-backup.js';
import { claimSpecOf } from './claim-spec.js';

function planClaim(scope: ServiceScope, name: string, path: KeyPath, volume?: Volume, own?: Metadata): PlannedMount {
  // An extension can hold any YAML. What is not a name or a quantity fails validation.
  const setting = (key: string): string | undefined =>
    typeof volume?.[key] === 'string' ? volume[key] : JSON.stringify(volume?.[key]);
  const spec = claimSpecOf(setting('x-storage-class'), setting('x-storage-size'));
  const object = manifestOf(projectScopeOf(scope), 'PersistentVolumeClaim', name, { spec }, own);
  return { path, volume: { persistentVolumeClaim: { claimName: name } }, fill: true, object };
}

/** Prefers the claim that an earlier deployment created for a volume of this name. */
function planExternal({ facts, notices }: ServiceScope, key: string, { name }: Volume, path: KeyPath): PlannedMount {
  const plain = dns1123Subdomain(name).length === 0 ? name : slugOf(name);
  const claims = facts.cluster?.existing?.claims;
  const claimName = claims?.has(uniqueName(name)) ? uniqueName(name) : plain;
  if (claims && !claims.has(claimName))
    notices.refuse('external-missing', ['volumes', key], `PersistentVolumeClaim ${claimName}`);
  return { path, volume: { persistentVolumeClaim: { claimName } }, fill: true };
}

/** Without these, the share's traffic would be readable, or its files could do more than the author allows. */
const isProtection = (option: string): boolean =>
  /^(?:sec=(?!sys$|none$)|xprtsec=(?!none$)|no(?:exec|suid|dev|symfollow)$)/.test(option);

function planWithOptions(scope: ServiceScope, key: string, volume: Volume, path: KeyPath): PlannedMount | undefined {
  const { notices } = scope;
  const optionsPath = ['volumes', key, 'driver_opts'];
  const { type = '', device = '', o = '', ...unknown } = volume.driver_opts ?? {};
  const options = o.split(',').filter((option) => option && option !== 'rw');
  const ignore = (rest: readonly string[]) => {
    for (const option of rest.filter(isProtection)) notices.refuse('restriction', optionsPath, `the option ${option}`);
    const names = [...rest.filter((option) => option !== 'ro' && !isProtection(option)), ...Object.keys(unknown)];
    for (const name of names) notices.warn('mount-option', optionsPath, name.split('=')[0]);
  };
  const mountOptions = { readOnly: options.includes('ro') || undefined };

  if (options.includes('bind') || options.includes('rbind')) {
    ignore(options.filter((option) => !option.endsWith('bind')));
    const planned = planHostPath(scope, device, optionsPath);
    return planned && { ...planned, options: mountOptions };
  }
  if (type === 'nfs' || type === 'nfs4') {
    ignore(options.filter((option) => !option.startsWith('addr=')));
    const [, host, exported = device] = /^(.*?):(\/.*)$/.exec(device) ?? [];
    const server = options.find((option) => option.startsWith('addr='))?.slice('addr='.length) ?? host ?? '';
    return { path, volume: { nfs: { server, path: exported } }, options: mountOptions };
  }
  if (type !== 'tmpfs') return notices.refuse('volume-driver', optionsPath, `the type ${type || 'none'}`);
  const users = Object.values(scope.project.services).filter(({ volumes }) =>
    volumes?.some(({ source }) => source === key),
  );
  if (users.length > 1) return notices.refuse('volume-driver', optionsPath, 'a tmpfs that several services share');
  ignore([]);
  return { ...planTmpfs(scope, options, optionsPath, []), fill: true };
}

/** Compose keeps an anonymous volume when it replaces the container, but gives each replica its own. */
function planAnonymous(scope: ServiceScope, owner: string, target: string, path: KeyPath): PlannedMount {
  const service = scope.project.services[owner]!;
  if (isGlobal(service) || replicasOf(service) > 1) {
    if (owner !== scope.name)
      scope.notices.refuse('invalid-value', path, 'an anonymous volume of several replicas cannot be shared; name it');
    return { path, volume: { emptyDir: {} }, fill: true }; // Nodes keep it: see `replicaMountsOf`.
  }
  return planClaim(scope, anonymousClaimName(owner, target), path);
}

function planSource(scope: ServiceScope, owner: string, mount: Mount, path: KeyPath): PlannedMount | undefined {
  const { source: key, target } = mount;
  if (!key) return planAnonymous(scope, owner, target, path);
  const volume = entryOf(scope.project.volumes, key);
  if (!volume) return scope.notices.refuse('invalid-value', path, `${key} is not defined in volumes`);
  if (volume.external) return planExternal(scope, key, volume, path);
  if (volume.driver && volume.driver !== 'local')
    return scope.notices.refuse('volume-driver', ['volumes', key, 'driver'], `the driver ${volume.driver}`);
  if (Object.keys(volume.driver_opts ?? {}).length > 0) return planWithOptions(scope, key, volume, path);
  const own = convertLabels(scope, volume.labels, ['volumes', key, 'labels'], [BACKUP_METHOD]);
  return { ...planClaim(scope, uniqueName(volume.name), path, volume, own), path: ['volumes', key] };
}

/** `owner` is the service that declares the mount, which differs from the scope's for `volumes_from`. */
export function planVolume(scope: ServiceScope, owner: string, mount: Mount, path: KeyPath): PlannedMount | undefined {
  const planned = planSource(scope, owner, mount, path);
  const { nocopy, subpath: subPath } = mount.volume ?? {};
  return planned && { ...planned, fill: planned.fill && !nocopy, options: { ...planned.options, subPath } };
}
