/** Rolls a release back by creating a HelmRollback, for which the cluster runs Helm as the user. */
import { type ReactElement, useState } from 'react';
import { HELM_GROUP } from '../../../schemas/helm/helm-chart.js';
import type { HelmRollback } from '../../../schemas/helm/helm-rollback.js';
import { ActionButton } from '../../actions/action-button.js';
import { ConfirmDialog } from '../../actions/confirm-dialog.js';
import { createOnce } from '../../actions/create-once.js';
import { showDialog } from '../../shell/dialogs.js';
import type { ButtonLook } from '../../ui/button.js';
import { Select } from '../../ui/inputs.js';
import { Notice } from '../../ui/states.js';
import { Text } from '../../ui/text.js';
import {
  helmCommand,
  type Release,
  type ReleaseRevision,
  rollbackTargets,
  statusOfRevision,
  suggestTarget,
} from './release.js';
import { RevealButton } from './reveal-button.js';
import { RevisionDiff } from './revision-diff.js';
import { HELM_ROLLBACKS, useLastRollback, useReleases } from './use-releases.js';

const readyOf = ({ status }: HelmRollback) => status?.conditions?.find(({ type }) => type === 'Ready');
const isRunning = (rollback: HelmRollback): boolean => (readyOf(rollback)?.status ?? 'Unknown') === 'Unknown';
const commandOf = (release: Release, { number }: ReleaseRevision) => helmCommand(['rollback'], release, String(number));

/** Without `to`, suggests a revision. */
export function RollbackButton({
  release,
  to,
  ...look
}: ButtonLook & { readonly release: Release; readonly to?: ReleaseRevision }): ReactElement {
  const initial = to ?? suggestTarget(release);
  const last = useLastRollback(release);
  const running = last && isRunning(last) ? 'A rollback is in progress.' : undefined;
  return (
    <ActionButton
      icon="undo"
      {...look}
      aria-label={to && `Roll back to revision ${to.number}`}
      needs={{ verb: 'create', group: HELM_GROUP, resource: HELM_ROLLBACKS.plural, namespace: release.namespace }}
      command={initial && commandOf(release, initial)}
      disabledReason={initial ? running : 'There is no earlier revision.'}
      run={() => showDialog((close) => <RollbackDialog opened={release} initial={initial!} onClose={close} />)}
    >
      Roll back
    </ActionButton>
  );
}

function RollbackDialog(props: { opened: Release; initial: ReleaseRevision; onClose: () => void }): ReactElement {
  const { opened, initial, onClose } = props;
  const { namespace, name } = opened;
  // The diff follows an upgrade that happens meanwhile, but the choices stay.
  const release = useReleases([namespace], name).data?.items[0] ?? opened;
  const current = release.revisions[0] ?? opened.revisions[0]!;
  const targets = rollbackTargets(opened);
  const [target, setTarget] = useState(initial);
  const [isRevealed, setRevealed] = useState(false);
  const run = () =>
    createOnce(HELM_ROLLBACKS, namespace, name, (unique) => ({
      apiVersion: `${HELM_GROUP}/${HELM_ROLLBACKS.version}`,
      kind: 'HelmRollback',
      metadata: { name: unique },
      spec: { releaseName: name, revision: target.number },
    }));
  return (
    <ConfirmDialog
      title={`Roll back ${name}?`}
      label="Roll back"
      size="wide"
      run={run}
      onClose={onClose}
      command={commandOf(release, target)}
    >
      <div className="row release-target">
        <Select
          label="Return to revision"
          showLabel
          options={targets.map((revision) => ({
            value: revision.secret.uid,
            label: `${revision.number}: ${statusOfRevision(revision).text}`,
          }))}
          value={target.secret.uid}
          onChange={(uid) => setTarget(targets.find(({ secret }) => secret.uid === uid)!)}
        />
        <RevealButton isRevealed={isRevealed} toggle={() => setRevealed(!isRevealed)} />
      </div>
      {current.status === 'uninstalled' ? (
        <p>The release is uninstalled. Helm creates the objects of this revision again.</p>
      ) : (
        <RevisionDiff from={current} to={target} isRevealed={isRevealed} isPlanned />
      )}
      {current.status.startsWith('pending-') && (
        <Notice tone="warning">Revision {current.number} is pending. Roll back only if Helm no longer runs.</Notice>
      )}
      <Notice>
        Helm runs with at most your permissions, and records the rollback as a new revision. It does not restore data in
        volumes.
        {release.helmChart && ' The HelmChart keeps the result until its spec or its values change.'}
      </Notice>
    </ConfirmDialog>
  );
}

/** The progress or result of the last rollback, until the release changes again. */
export function RollbackNotice({ release }: { release: Release }): ReactElement | null {
  const rollback = useLastRollback(release);
  if (!rollback) return null;
  const { spec, status = {} } = rollback;
  const ready = readyOf(rollback);
  const message = ready?.message && <Text>{ready.message}</Text>;
  if (isRunning(rollback))
    return (
      <Notice tone="progress" title={`Rolling back to revision ${spec.revision}`}>
        {message}
      </Notice>
    );
  const [newest] = release.revisions;
  if (ready?.status === 'True')
    return newest?.number === status.revision ? (
      <Notice tone="ok" title={`Rolled back to revision ${spec.revision}`}>
        {message}
      </Notice>
    ) : null;
  if (newest && status.completionTime && newest.secret.creationTimestamp! > status.completionTime) return null;
  return (
    <Notice tone="error" title={`The rollback to revision ${spec.revision} failed`}>
      {message}
    </Notice>
  );
}
