import type { ReactElement, ReactNode } from 'react';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Problem } from '../../../schemas/problems/problem.js';
import { hasRollouts } from '../../../health/workload-health.js';
import { ActionButton } from '../../actions/action-button.js';
import { RestartButton, ScaleButton } from '../../actions/object-actions.js';
import { Card } from '../../ui/card.js';
import { Status } from '../../ui/status.js';
import { Text } from '../../ui/text.js';
import { openLogs } from '../logs/open-logs.js';
import { PauseButton, RollbackButton } from '../rollouts/rollout-actions.js';
import { workloadRef } from '../rollouts/workload.js';
import { statusOf, toneOf } from './application.js';
import { displayNameOf, isStackService } from './stack.js';
import { StackButtons } from '../../stacks/stack-buttons.js';
import { CronJobButtons } from '../../actions/cron-job-buttons.js';

const LOOK = { size: 'small', variant: 'ghost' } as const;

/** A card with a workload's name, status and actions. */
export function WorkloadCard({
  workload,
  problems,
  children,
}: {
  workload: KubeObject;
  problems: readonly Problem[];
  children: ReactNode;
}): ReactElement {
  const {
    kind,
    metadata: { namespace },
  } = workload;
  const { status, health } = statusOf([workload], problems);
  const isService = isStackService(workload);
  const title = (
    <span className="row workload-title">
      <span className="wrap">
        <Text>{displayNameOf(workload)}</Text>
      </span>{' '}
      <span className="sr-only">{kind}</span> <Status tone={toneOf(health)}>{status}</Status>
    </span>
  );
  const actions = (
    <>
      <ActionButton
        {...LOOK}
        icon="logs"
        needs={{ verb: 'get', resource: 'pods', subresource: 'log', namespace }}
        run={() => openLogs(workloadRef(workload))}
      >
        Logs
      </ActionButton>
      {(kind === 'Deployment' || kind === 'StatefulSet') && <ScaleButton {...LOOK} target={workloadRef(workload)} />}
      {isService && <StackButtons {...LOOK} workloads={[workload]} />}
      {kind === 'CronJob' && <CronJobButtons {...LOOK} cronJob={workload} />}
      {!isService && hasRollouts(kind) && <RestartButton {...LOOK} target={workloadRef(workload)} />}
      {kind === 'Deployment' && (!isService || workload['spec'].paused) && (
        <PauseButton {...LOOK} workload={workload} />
      )}
      {!isService && hasRollouts(kind) && <RollbackButton {...LOOK} workload={workload} />}
    </>
  );
  return (
    <Card title={title} actions={actions}>
      {children}
    </Card>
  );
}
