import { type ReactElement, useState } from 'react';
import { controllerOf } from '../../schemas/meta/object.js';
import { useLive } from '../data/live.js';
import { type Kind, useDiscovery } from '../data/use-discovery.js';
import { TextInput } from '../ui/inputs.js';
import { ErrorNotice, Notice } from '../ui/states.js';
import { plural, Text, visibleText } from '../ui/text.js';
import { toast } from '../ui/toast.js';
import { changeEach, type FilterCheck } from './change-each.js';
import { deleteObject, ObjectGoneError, readObject, type SeenObject } from './change-object.js';
import { ConfirmDialog } from './confirm-dialog.js';
import { type Dependent, type Dependents, findDependents } from './dependents.js';
import { kubectl } from './kubectl.js';
import { argumentOf, type Target } from './target.js';
import { ReclaimNotice } from './reclaim-notice.js';

const NAMES_MAX = 3;
/** Deleting one of these deletes everything in it. */
const CONTAINERS = new Set(['Namespace', 'CustomResourceDefinition']);

export interface Deletion {
  readonly kind: Kind;
  readonly objects: readonly SeenObject[];
  readonly stillMatches?: FilterCheck | undefined;
  readonly onDone?: (() => void) | undefined;
}

/** Leaves out the objects that are gone. */
async function loadTargets(kind: Kind, objects: readonly SeenObject[], signal: AbortSignal): Promise<Target[]> {
  const targets: Target[] = [];
  for (const seen of objects) {
    try {
      targets.push({ kind, object: await readObject(kind, seen, signal) });
    } catch (error) {
      if (!(error instanceof ObjectGoneError)) throw error;
    }
  }
  return targets;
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

export function DeleteDialog(props: Deletion & { readonly onClose: () => void }): ReactElement {
  const { kind: resource, objects, stillMatches, onDone, onClose } = props;
  const { data: kinds } = useDiscovery();
  const [typed, setTyped] = useState('');
  const { data, error } = useLive<{ targets: Target[]; dependents?: Dependents }>(
    kinds && `delete ${resource.type} ${objects.map(({ uid }) => uid).join()}`,
    ({ publish, fail, signal }) => {
      loadTargets(resource, objects, signal)
        .then(async (targets) => {
          publish({ targets });
          publish({ targets, dependents: await findDependents(kinds!, targets, signal) });
        })
        .catch(fail);
    },
  );
  const { targets = [], dependents } = data ?? {};
  const refs = targets.length > 0 ? targets.map(({ object }) => object.metadata) : objects;
  const first = refs[0]!;
  const { kind } = resource;
  const subject = refs.length === 1 ? `${kind} ${first.name}` : plural(refs.length, 'object');
  const phrase = CONTAINERS.has(kind) ? (refs.length === 1 ? first.name : 'delete') : '';
  const controller = targets.length === 1 ? controllerOf(targets[0]!.object) : undefined;
  const withEffect = (wanted: Dependent['effect']): Dependent[] =>
    dependents?.found.filter(({ effect }) => effect === wanted) ?? [];
  const blockers = [
    error && error.message,
    !dependents && 'Looking for dependents…',
    targets.length === 0 && 'Already deleted.',
    typed !== phrase && `Type ${visibleText(phrase)} to confirm.`,
  ];
  const run = async (signal: AbortSignal): Promise<void> => {
    const change = (seen: SeenObject): Promise<void> => deleteObject(resource, seen);
    await changeEach({ objects: refs, change, participle: 'deleted', stillMatches, signal });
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
