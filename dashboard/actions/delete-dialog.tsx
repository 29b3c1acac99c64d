import { type ReactElement, useState } from 'react';
import { controllerOf, type KubeObject } from '../../schemas/meta/object.js';
import { request } from '../api/request.js';
import { toApiError, useLive } from '../data/live.js';
import { resourcePath } from '../data/resource.js';
import { findKind, type Kind, useDiscovery } from '../data/use-discovery.js';
import { metadataType } from '../data/watched-list.js';
import { formatRef, type ObjectRef } from '../shell/details.js';
import { TextInput } from '../ui/inputs.js';
import { ErrorNotice, Notice } from '../ui/states.js';
import { plural, Text, visibleText } from '../ui/text.js';
import { toast } from '../ui/toast.js';
import { ConfirmDialog } from './confirm-dialog.js';
import { type Dependent, type Dependents, findDependents } from './dependents.js';
import { kubectl } from './kubectl.js';
import { argumentOf, pathOf, type Target } from './target.js';
import { ReclaimNotice } from './reclaim-notice.js';

const NAMES_MAX = 3;
/** Deleting one of these deletes everything in it. */
const CONTAINERS = new Set(['Namespace', 'CustomResourceDefinition']);

const ignoreNotFound = (error: unknown): undefined => {
  if (toApiError(error).code !== 404) throw error;
  return undefined;
};

async function loadTargets(kinds: readonly Kind[], refs: readonly ObjectRef[], signal: AbortSignal): Promise<Target[]> {
  const targets: Target[] = [];
  for (const { resource, namespace, name } of refs) {
    const kind = findKind(kinds, resource);
    if (!kind) continue;
    const accept = kind.type === 'secrets' ? metadataType('PartialObjectMetadata') : undefined;
    const path = resourcePath(kind, kind.namespaced ? namespace : undefined, name);
    const object = await request<KubeObject>(path, { accept, signal }).catch(ignoreNotFound);
    if (object) targets.push({ kind, object });
  }
  return targets;
}

/** Tries all, and throws if any failed. The precondition spares a new object that has taken over a name. */
async function deleteAll(targets: readonly Target[]): Promise<void> {
  const failures: unknown[] = [];
  for (const target of targets) {
    const body = { propagationPolicy: 'Background', preconditions: { uid: target.object.metadata.uid } };
    await request(pathOf(target), { method: 'DELETE', body })
      .catch(ignoreNotFound)
      .catch((error: unknown) => failures.push(error));
  }
  if (failures.length === 0) return;
  if (targets.length === 1) throw failures[0];
  throw new Error(
    `${failures.length} of ${targets.length} objects were not deleted: ${toApiError(failures[0]).message}`,
  );
}

function commandFor(targets: readonly Target[]): string {
  const byNamespace = Map.groupBy(targets, ({ object }) => object.metadata.namespace);
  return [...byNamespace]
    .map(([namespace, group]) => kubectl(['delete', ...group.map(argumentOf)], namespace))
    .join(' && ');
}

function listNames(names: readonly string[]): string {
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : '';
  return names.slice(0, NAMES_MAX).join(', ') + more;
}

function DependentList({
  title,
  dependents,
}: {
  title: string;
  dependents: readonly Dependent[];
}): ReactElement | null {
  if (dependents.length === 0) return null;
  return (
    <Notice tone="warning" title={title}>
      <ul>
        {[...Map.groupBy(dependents, ({ kind }) => kind)].map(([kind, group]) => (
          <li key={kind}>
            <strong>{plural(group.length, kind, /[sxy]$/.test(kind) ? `${kind} objects` : undefined)}:</strong>{' '}
            <Text>{listNames(group.map(({ name }) => name))}</Text>
          </li>
        ))}
      </ul>
    </Notice>
  );
}

export function DeleteDialog({
  refs,
  onDone,
  onClose,
}: {
  refs: readonly ObjectRef[];
  onDone?: () => void;
  onClose: () => void;
}): ReactElement {
  const { data: kinds } = useDiscovery();
  const [typed, setTyped] = useState('');
  const { data, error } = useLive<{ targets: Target[]; dependents?: Dependents }>(
    kinds && `delete ${refs.map(formatRef).join()}`,
    ({ publish, fail, signal }) => {
      loadTargets(kinds!, refs, signal)
        .then(async (targets) => {
          publish({ targets });
          publish({ targets, dependents: await findDependents(kinds!, targets, signal) });
        })
        .catch(fail);
    },
  );
  const { targets = [], dependents } = data ?? {};
  const first = refs[0]!;
  const kind = (kinds && findKind(kinds, first.resource)?.kind) ?? '';
  const subject = refs.length === 1 ? `${kind} ${first.name}` : plural(refs.length, 'object');
  const phrase =
    targets.some((target) => CONTAINERS.has(target.kind.kind)) || CONTAINERS.has(kind)
      ? refs.length === 1
        ? first.name
        : 'delete'
      : '';
  const controller = targets.length === 1 ? controllerOf(targets[0]!.object) : undefined;
  const withEffect = (wanted: Dependent['effect']): Dependent[] =>
    dependents?.found.filter(({ effect }) => effect === wanted) ?? [];
  const blockers = [
    error && error.message,
    !dependents && 'Looking for dependents…',
    targets.length === 0 && 'Already deleted.',
    typed !== phrase && `Type ${visibleText(phrase)} to confirm.`,
  ];
  const run = async (): Promise<void> => {
    await deleteAll(targets);
    const waits =
      targets.some(({ object }) => object.metadata.finalizers?.length) || ['Pod', 'Namespace'].includes(kind);
    toast(`${waits ? 'Deleting' : 'Deleted'} ${subject}`);
    onDone?.();
  };
  return (
    <ConfirmDialog
      title={`Delete ${subject}?`}
      label="Delete"
      danger
      disabledReason={blockers.find(Boolean) || undefined}
      command={commandFor(targets)}
      run={run}
      onClose={onClose}
    >
      <p>
        This deletes{' '}
        <strong>
          <Text>{listNames(refs.map(({ namespace, name }) => (namespace ? `${namespace}/${name}` : name)))}</Text>
        </strong>
        {phrase && ' with everything in it'}, and cannot be undone.
        {controller && (
          <>
            {' '}
            Its <Text>{`${controller.kind} ${controller.name}`}</Text> may create a replacement.
          </>
        )}
      </p>
      {error && <ErrorNotice title="Could not read the objects" error={error} />}
      {['PersistentVolumeClaim', 'PersistentVolume'].includes(kind) && (
        <ReclaimNotice objects={targets.map(({ object }) => object)} />
      )}
      {kind === 'StatefulSet' && (
        <Notice tone="neutral">Its claims and their data remain, unless its retention policy deletes them.</Notice>
      )}
      <DependentList title="Also deleted" dependents={withEffect('deleted')} />
      <DependentList title="Still used by" dependents={withEffect('breaks')} />
      {dependents?.isIncomplete && <p className="muted">There may be more dependents: not all could be listed.</p>}
      {phrase && (
        <TextInput
          label={`Type ${visibleText(phrase)} to confirm`}
          showLabel
          value={typed}
          onChange={setTyped}
          data-autofocus
        />
      )}
    </ConfirmDialog>
  );
}
