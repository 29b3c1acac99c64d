/** Asks before a rollback, and shows what it changes. */
import { type ReactElement, useState } from 'react';
import { type Revision, templateRollbackPatch } from '../../../schemas/workloads/revisions.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { ConfirmDialog } from '../../actions/confirm-dialog.js';
import { HelmNotice } from '../../actions/helm-notice.js';
import { kubectl } from '../../actions/kubectl.js';
import { ApiError, UnknownResultError } from '../../api/api-error.js';
import { request } from '../../api/request.js';
import { useObject } from '../../data/use-object.js';
import { Select } from '../../ui/inputs.js';
import { Notice } from '../../ui/states.js';
import { toast } from '../../ui/toast.js';
import { releaseOf } from '../applications/application-origin.js';
import { TemplateDiff } from './template-diff.js';
import { imagesOf, kubectlName, patchPath, podTemplateOf, resourceOf, shortImage } from './workload.js';

interface RollbackDialogProps {
  readonly workload: KubeObject;
  /** The revisions to choose from. They do not change while the dialog is open. */
  readonly earlier: readonly Revision[];
  readonly initial: Revision;
  readonly onClose: () => void;
}

const CAUSE_LENGTH_MAX = 60;
const CHANGED = 'The workload has changed or is being changed. Check the differences, and try again.';

export function RollbackDialog({ workload: opened, earlier, initial, onClose }: RollbackDialogProps): ReactElement {
  const { namespace, name, uid } = opened.metadata;
  const current = useObject(resourceOf(opened), namespace, name).data;
  const workload = current?.metadata.uid === uid ? current : opened;
  const [target, setTarget] = useState(initial);
  const run = async (): Promise<void> => {
    // The user confirmed the differences from this generation.
    const unchanged = { op: 'test', path: '/metadata/generation', value: workload.metadata.generation };
    const same = { op: 'test', path: '/metadata/uid', value: uid };
    const options = {
      method: 'PATCH',
      contentType: 'application/json-patch+json',
      body: [same, unchanged, ...templateRollbackPatch(workload, target)],
    } as const;
    await request(patchPath(workload), options).catch((error: ApiError) => {
      const isStale = error.code === 422 && !error.status.details?.causes?.length;
      throw isStale && !(error instanceof UnknownResultError)
        ? new ApiError({ ...error.status, message: CHANGED }, error.auditId)
        : error;
    });
    toast(`Rolling back ${name} to revision ${target.number}`);
  };
  const options = earlier.map(({ number, changeCause, template, source }) => ({
    value: source.metadata.uid,
    label: `${number}: ${(changeCause ?? imagesOf(template).map(shortImage).join(', ')).slice(0, CAUSE_LENGTH_MAX)}`,
  }));
  return (
    <ConfirmDialog
      title={`Roll back ${name}?`}
      label="Roll back"
      size="wide"
      run={run}
      onClose={onClose}
      disabledReason={workload['spec'].paused ? 'Resume the rollout first.' : undefined}
      command={kubectl(['rollout', 'undo', kubectlName(workload), `--to-revision=${target.number}`], namespace)}
    >
      <Select
        label="Return to revision"
        showLabel
        options={options}
        value={target.source.metadata.uid}
        onChange={(chosen) => setTarget(earlier.find(({ source }) => source.metadata.uid === chosen)!)}
      />
      <HelmNotice object={workload} onLeave={onClose}>
        Roll back the release instead
      </HelmNotice>
      <TemplateDiff from={podTemplateOf(workload)} to={target.template} />
      <Notice>{caveatsOf(workload).join(' ')}</Notice>
    </ConfirmDialog>
  );
}

function caveatsOf(workload: KubeObject): string[] {
  const { kind, metadata, spec } = workload;
  const isManaged = metadata.labels?.['app.kubernetes.io/managed-by'] !== undefined || metadata.ownerReferences?.length;
  return [
    'Only the pod template returns. ConfigMaps, Secrets and the number of replicas stay as they are.',
    spec.updateStrategy?.type === 'OnDelete' ? 'Pods change only when you delete them.' : '',
    kind === 'StatefulSet' ? 'If a pod of the current revision is not ready, delete it afterwards.' : '',
    isManaged && !releaseOf(workload) ? 'The tool that manages this workload may undo the rollback.' : '',
  ].filter(Boolean);
}
