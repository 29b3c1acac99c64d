/** Which pods a fault names: `pod/db-0`, `deployment/web`, `pods -l app=web`. Pure. */
import { ChaosError } from './chaos-error.js';
import type { FaultWords } from './fault-table.js';
import { readNamespace } from './plan-fields.js';
import { stepWord } from './step-words.js';

/** The types whose pods a fault can select, with kubectl's short names. */
const OWNER_TYPES = [
  { type: 'deployment', short: 'deploy', group: 'apps' },
  { type: 'statefulset', short: 'sts', group: 'apps' },
  { type: 'daemonset', short: 'ds', group: 'apps' },
  { type: 'replicaset', short: 'rs', group: 'apps' },
  { type: 'job', short: 'job', group: 'batch' },
  { type: 'service', short: 'svc', group: '' },
] as const;

export interface PodOwner {
  readonly type: (typeof OWNER_TYPES)[number]['type'];
  readonly group: string;
  readonly name: string;
}

/** A pod must match every field that is set. */
export interface PodSelection {
  /** `pod` is one random match, and `pods` is all matches. */
  readonly what: 'pod' | 'pods';
  /** A name or pattern, which may begin with `NAMESPACE/`, or a label selector with `=`. */
  readonly select?: string | undefined;
  readonly owner?: PodOwner | undefined;
  readonly labels?: string | undefined;
  readonly namespace?: string | undefined;
  /** Names with commas between them, or a pattern for one random node among those with a match. */
  readonly node?: string | undefined;
}

export interface Target {
  readonly type: string;
  readonly name: string | undefined;
}

const POD_TYPES = ['pod', 'pods', 'po'];

export const namesPods = (type: string): boolean => POD_TYPES.includes(type) || findOwner(type, '') !== undefined;

/** Returns undefined if `type` is none of kubectl's names for a type that has pods. */
export function findOwner(type: string, name: string): PodOwner | undefined {
  const [resource, group] = type.toLowerCase().split(/\.(.*)/s);
  const found = OWNER_TYPES.find(
    (one) => [one.type, `${one.type}s`, one.short].includes(resource!) && (group ?? one.group) === one.group,
  );
  return found && { type: found.type, group: found.group, name };
}

/** The target's type must be one that `namesPods` accepts. Throws a one-line ChaosError. */
export function parsePodSelection({ type, name }: Target, flags: FaultWords['flags']): PodSelection {
  const [labels, node, namespace] = [flags['selector'], flags['node'], readNamespace(flags['namespace'], '-n')];
  if (node === '' || (node?.includes(',') && node.includes('*')))
    throw new ChaosError('--node takes names with commas between them, or one pattern');
  const owner = findOwner(type, name ?? '');
  const what = flags['one'] || (!owner && type !== 'pods') ? 'pod' : 'pods';
  if (owner) return { what, owner: checkedOwner(owner), labels, namespace, node };
  if (name === undefined && labels === undefined)
    throw new ChaosError(`name the pods: write ${type} NAME, ${type} -l app=web, or ${type} '*'`);
  if (namespace !== undefined && name?.includes('/') && !name.includes('='))
    throw new ChaosError(`${type} ${name} means NAMESPACE/POD, so -n does not apply: write ${withoutNamespace(name)}`);
  return { what, select: name, labels, namespace, node };
}

function checkedOwner(owner: PodOwner): PodOwner {
  if (/^[a-z0-9][a-z0-9.-]{0,252}$/.test(owner.name)) return owner;
  throw new ChaosError(`name one ${owner.type}, as in ${owner.type}/web, or select by labels with pods -l app=web`);
}

function withoutNamespace(name: string): string {
  const [prefix = '', rest = ''] = name.split('/');
  return findOwner(prefix, rest) ? `${name} --one for a pod of that workload` : `pod/${rest}`;
}

/** Formats a selection so that it is parsed to the same one. */
export function podSelectionText({ what, select, owner, labels, namespace, node }: PodSelection): string {
  const words = owner ? [`${owner.type}/${owner.name}`] : [what];
  if (select !== undefined) words.push(select);
  if (owner && what === 'pod') words.push('--one');
  if (labels !== undefined) words.push('-l', labels);
  if (namespace !== undefined) words.push('-n', namespace);
  if (node !== undefined) words.push('--node', node);
  return words.map(stepWord).join(' ');
}
