import type { ReactElement } from 'react';
import type { KubeObject } from '../../schemas/meta/object.js';
import { isStopped, isStoppedByUser, serviceNameOf, stopPatch } from '../../schemas/stacks/service-actions.js';
import { stackOf } from '../../schemas/stacks/stack-labels.js';
import { shellWord } from '../../schemas/text/shell-word.js';
import { ActionButton } from '../actions/action-button.js';
import { resourceOf } from '../screens/rollouts/workload.js';
import { showDialog } from '../shell/dialogs.js';
import { lazyComponent } from '../shell/screens.js';
import type { ButtonLook } from '../ui/button.js';
import type { StackAction } from './stack-dialog.js';

const StackDialog = lazyComponent(async () => (await import('./stack-dialog.js')).StackDialog);

interface Props extends ButtonLook {
  /** The workloads of a stack's services. */
  readonly workloads: readonly KubeObject[];
  readonly isWholeStack?: boolean;
  readonly onlyRollback?: boolean;
}

export function StackButtons({ workloads, isWholeStack, onlyRollback, ...look }: Props): ReactElement | null {
  const [first] = workloads;
  if (!first) return null;
  const [namespace, stack] = [first.metadata.namespace!, stackOf(first)!];
  const target = { namespace, stack, services: isWholeStack ? [] : workloads.map(serviceNameOf) };
  const mayPatch = [...new Set(workloads.map(resourceOf))].map(({ group, plural }) => ({
    verb: 'patch',
    group,
    resource: plural,
    namespace,
  }));
  const mayUseHistory = ['list', 'patch', 'delete'].map((verb) => ({ verb, resource: 'secrets', namespace }));
  // A script that has run once does not make its stack a stopped one.
  const hasStopped = workloads.some(isWholeStack ? isStoppedByUser : isStopped);
  const hasRunning = workloads.some(stopPatch);
  const button = (action: StackAction, label: string, icon: ButtonLook['icon']): ReactElement => {
    const scope = namespace === stack ? [] : ['-n', namespace];
    const command = ['troupe', 'stack', action, ...scope, '-p', stack, ...target.services].map(shellWord).join(' ');
    return (
      <ActionButton
        {...look}
        icon={icon}
        needs={action === 'rollback' ? [...mayPatch, ...mayUseHistory] : mayPatch}
        command={command}
        run={() =>
          showDialog((close) => (
            <StackDialog action={action} target={target} command={command} hasStopped={hasStopped} onClose={close} />
          ))
        }
      >
        {isWholeStack ? `${label} stack` : label}
      </ActionButton>
    );
  };
  const rollback = button('rollback', 'Roll back', 'undo');
  if (onlyRollback) return rollback;
  return (
    <>
      {hasStopped && button('start', 'Start', 'play')}
      {hasRunning && button('restart', 'Restart', 'restart')}
      {hasRunning && button('stop', 'Stop', 'stop')}
      {rollback}
    </>
  );
}
