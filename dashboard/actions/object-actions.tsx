/** The actions on objects, as buttons. Their dialogs are loaded on demand. */
import type { ReactElement } from 'react';
import { restartedSpec } from '../../schemas/workloads/revisions.js';
import type { ObjectRef } from '../shell/details.js';
import { showDialog } from '../shell/dialogs.js';
import { openEditor } from '../shell/editor.js';
import { lazyComponent } from '../shell/screens.js';
import type { ButtonLook } from '../ui/button.js';
import { ActionButton } from './action-button.js';
import { patchSpec } from './change-object.js';
import type { Deletion } from './delete-dialog.js';
import { kubectl } from './kubectl.js';
import { argumentOf, permissionTo, refOfTarget, type Target, useTarget } from './target.js';
import { CronJobButtons } from './cron-job-buttons.js';

const DeleteDialog = lazyComponent(async () => (await import('./delete-dialog.js')).DeleteDialog);
const DrainDialog = lazyComponent(async () => (await import('./drain-dialog.js')).DrainDialog);
const ScaleDialog = lazyComponent(async () => (await import('./scale-dialog.js')).ScaleDialog);

const RESTARTABLE = new Set(['deployments.apps', 'statefulsets.apps', 'daemonsets.apps']);

type Props = { readonly target: Target } & Pick<ButtonLook, 'size'>;

/** Asks, and then deletes the objects. */
export function confirmDelete(deletion: Deletion): void {
  showDialog((close) => <DeleteDialog {...deletion} onClose={close} />);
}

function openScale(target: Target): void {
  showDialog((close) => <ScaleDialog target={target} onClose={close} />);
}

const patch = ({ kind, object }: Target, spec: object): Promise<void> => patchSpec(kind, object.metadata, spec);

/** All actions that the object's kind supports. */
export function ObjectActions({
  target: ref,
  size,
  onDeleted,
}: { target: ObjectRef; onDeleted?: () => void } & Pick<ButtonLook, 'size'>): ReactElement | null {
  const { data: target } = useTarget(ref);
  if (!target) return null;
  const { kind, object } = target;
  const command = (verb: string): string => kubectl([verb, argumentOf(target)], object.metadata.namespace);
  return (
    <>
      {kind.verbs.includes('patch') && (
        <ActionButton
          size={size}
          icon="edit"
          needs={permissionTo('patch', target)}
          command={command('edit')}
          run={() => openEditor(refOfTarget(target))}
        >
          Edit
        </ActionButton>
      )}
      <ScaleButton target={ref} size={size} />
      <RestartButton target={ref} size={size} />
      {kind.type === 'cronjobs.batch' && <CronJobButtons cronJob={object} size={size} />}
      {kind.type === 'nodes' && <NodeButtons target={target} size={size} />}
      {kind.verbs.includes('delete') && (
        <ActionButton
          size={size}
          icon="trash"
          needs={permissionTo('delete', target)}
          command={command('delete')}
          run={() => confirmDelete({ kind, objects: [object.metadata], onDone: onDeleted })}
        >
          Delete
        </ActionButton>
      )}
    </>
  );
}

/** Nothing for a kind that cannot be scaled. */
export function ScaleButton({ target: ref, ...look }: { target: ObjectRef } & ButtonLook): ReactElement | null {
  const { data: target } = useTarget(ref);
  if (!target?.kind.subresources.includes('scale')) return null;
  const command = kubectl(['scale', argumentOf(target), '--replicas=N'], ref.namespace);
  return (
    <ActionButton
      icon="scale"
      {...look}
      needs={['get', 'patch'].map((verb) => permissionTo(verb, target, 'scale'))}
      command={command}
      run={() => openScale(target)}
    >
      Scale
    </ActionButton>
  );
}

/** Nothing for a kind that has no rollouts. */
export function RestartButton({ target: ref, ...look }: { target: ObjectRef } & ButtonLook): ReactElement | null {
  const { data: target } = useTarget(ref);
  if (!target || !RESTARTABLE.has(target.kind.type)) return null;
  const { name, namespace } = target.object.metadata;
  const restart = (): Promise<unknown> => patch(target, restartedSpec(new Date().toISOString()));
  return (
    <ActionButton
      icon="restart"
      {...look}
      needs={permissionTo('patch', target)}
      command={kubectl(['rollout', 'restart', argumentOf(target)], namespace)}
      disabledReason={target.object['spec']?.paused ? 'Resume the rollout first.' : undefined}
      confirm={{
        title: `Restart ${name}?`,
        body: `All pods are replaced, as the ${target.kind.kind}'s update strategy allows.`,
      }}
      done={`Restarting ${name}`}
      run={restart}
    >
      Restart
    </ActionButton>
  );
}

function NodeButtons({ target, size }: Props): ReactElement {
  const { name } = target.object.metadata;
  const cordoned = target.object['spec']?.unschedulable === true;
  const mayPatch = permissionTo('patch', target);
  const mayDrain = [
    mayPatch,
    { verb: 'list', resource: 'pods' },
    { verb: 'create', resource: 'pods', subresource: 'eviction' },
  ];
  return (
    <>
      <ActionButton
        size={size}
        icon={cordoned ? 'play' : 'ban'}
        needs={mayPatch}
        command={kubectl([cordoned ? 'uncordon' : 'cordon', name])}
        done={cordoned ? `${name} accepts new pods again` : `${name} accepts no new pods`}
        run={() => patch(target, { unschedulable: cordoned ? null : true })}
      >
        {cordoned ? 'Uncordon' : 'Cordon'}
      </ActionButton>
      <ActionButton
        size={size}
        icon="logout"
        needs={mayDrain}
        command={kubectl(['drain', name, '--ignore-daemonsets'])}
        run={() =>
          showDialog((close) => <DrainDialog node={name} nodeUid={target.object.metadata.uid} onClose={close} />)
        }
      >
        Drain
      </ActionButton>
    </>
  );
}
