/** The buttons of `kubectl rollout`. */
import type { ReactElement } from 'react';
import { suggestRollback } from '../../../health/revision-health.js';
import type { Revision } from '../../../schemas/workloads/revisions.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { ActionButton, type Needs } from '../../actions/action-button.js';
import { patchSpec } from '../../actions/change-object.js';
import { kubectl } from '../../actions/kubectl.js';
import { showDialog } from '../../shell/dialogs.js';
import { lazyComponent } from '../../shell/screens.js';
import type { ButtonLook } from '../../ui/button.js';
import { useRevisions } from './use-revisions.js';
import { kubectlName, resourceOf } from './workload.js';

const RollbackDialog = lazyComponent(async () => (await import('./rollback-dialog.js')).RollbackDialog);

type Props = ButtonLook & { readonly workload: KubeObject };

function needsPatch(workload: KubeObject): Needs {
  const [{ group, plural }, { namespace, name }] = [resourceOf(workload), workload.metadata];
  return { verb: 'patch', group, resource: plural, namespace, name };
}

const commandOf = (verb: string, workload: KubeObject): string =>
  kubectl(['rollout', verb, kubectlName(workload)], workload.metadata.namespace);

const whilePaused = (workload: KubeObject): string | undefined =>
  workload['spec'].paused ? 'Resume the rollout first.' : undefined;

/** Without `to`, suggests a revision. */
export function RollbackButton({ workload, to, ...look }: Props & { readonly to?: Revision }): ReactElement {
  const { data: revisions = [], error, isLoading } = useRevisions(workload);
  const initial = to ?? suggestRollback(revisions);
  const open = (): void => {
    showDialog((close) => (
      <RollbackDialog workload={workload} earlier={revisions.slice(1)} initial={initial!} onClose={close} />
    ));
  };
  const missing = isLoading ? 'Loading the revisions…' : (error?.message ?? 'There is no earlier revision.');
  return (
    <ActionButton
      icon="undo"
      {...look}
      aria-label={to && `Roll back to revision ${to.number}`}
      needs={needsPatch(workload)}
      command={initial && `${commandOf('undo', workload)} --to-revision=${initial.number}`}
      disabledReason={initial ? whilePaused(workload) : missing}
      run={open}
    >
      Roll back
    </ActionButton>
  );
}

/** Only for Deployments. */
export function PauseButton({ workload, ...look }: Props): ReactElement {
  const isPaused = workload['spec'].paused === true;
  return (
    <ActionButton
      icon={isPaused ? 'play' : 'pause'}
      {...look}
      needs={needsPatch(workload)}
      command={commandOf(isPaused ? 'resume' : 'pause', workload)}
      run={() => patchSpec(resourceOf(workload), workload.metadata, { paused: isPaused ? null : true })}
      done={`${isPaused ? 'Resumed' : 'Paused'} the rollout of ${workload.metadata.name}`}
    >
      {isPaused ? 'Resume rollout' : 'Pause rollout'}
    </ActionButton>
  );
}
