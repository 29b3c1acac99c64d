/** Explains an action on a stack or on one of its services, and runs it. */
import { type ReactElement, useState } from 'react';
import type { RollbackPlan, RolledBackService } from '../../compose/deploy/rollback-plan.js';
import { isWorkload, serviceOf } from '../../compose/deploy/stack-objects.js';
import { imageOf } from '../../compose/deploy/template-references.js';
import { ApiError } from '../api/api-error.js';
import { useLive } from '../data/live.js';
import { shortImage } from '../screens/rollouts/workload.js';
import { Age } from '../ui/age.js';
import { Checkbox } from '../ui/inputs.js';
import { ErrorNotice, Loading, Notice } from '../ui/states.js';
import { type Column, Table } from '../ui/table.js';
import { Text } from '../ui/text.js';
import { OperationDialog } from './operation-dialog.js';
import { control, readRollback, type Rollback, rollBack, type StackTarget } from './operations.js';
import { tiedText } from '../../compose/deploy/tied-services.js';

export type StackAction = keyof typeof CONTROLS | 'rollback';

interface Props {
  readonly target: StackTarget;
  readonly command: string;
  readonly hasStopped: boolean;
  readonly onClose: () => void;
}

const CONTROLS = {
  stop: [
    'Stop',
    'Stopped',
    'Containers are removed until you start or deploy them again. Only data in volumes is kept.',
  ],
  start: [
    'Start',
    'Started',
    'Stopped services start with their earlier replicas, each after those that it depends on.',
  ],
  restart: [
    'Restart',
    'Restarted',
    'Containers are replaced, and only data in volumes is kept. Changes to the Compose file are not applied.',
  ],
} as const;

const subjectOf = ({ stack, services }: StackTarget): string =>
  services.length > 0 ? `service ${services.join(', ')}` : `stack ${stack}`;

export function StackDialog({ action, ...props }: Props & { readonly action: StackAction }): ReactElement {
  if (action === 'rollback') return <RollbackDialog {...props} />;
  const { target, command, onClose } = props;
  const [label, done, effect] = CONTROLS[action];
  return (
    <OperationDialog
      label={label}
      subject={subjectOf(target)}
      done={`${done} ${subjectOf(target)}`}
      command={command}
      danger={action === 'stop'}
      run={(reporter) => control(action, target, reporter)}
      onClose={onClose}
    >
      {effect}
    </OperationDialog>
  );
}

function RollbackDialog({ target, command, hasStopped, onClose }: Props): ReactElement {
  const [hasAgreed, setAgreed] = useState(false);
  const { data, error } = useLive<Rollback>(command, ({ publish, fail }) => {
    readRollback(target).then(publish, ({ message }: Error) => fail(new ApiError({ code: 400, message })));
  });
  const withData = data?.plan.services.filter(({ hasData }) => hasData).map(({ name }) => name) ?? [];
  const isUndone = target.services.length === 0 && data?.store.history[0]?.changes.length === 0;
  const unconfirmed =
    withData.length > 0 && !hasAgreed ? 'Confirm that the earlier version can read the data.' : undefined;
  return (
    <OperationDialog
      label="Roll back"
      subject={subjectOf(target)}
      done={isUndone ? 'Removed the failed deployment from the history' : `Rolled back ${subjectOf(target)}`}
      command={command}
      disabledReason={data ? unconfirmed : (error?.message ?? 'Loading the history…')}
      run={(reporter) => rollBack(target, data!, reporter)}
      onClose={onClose}
    >
      {error ? <ErrorNotice title="Cannot roll back" error={error} /> : !data && <Loading />}
      {isUndone && (
        <p>
          The last deployment failed, and was already undone. This only removes it from the history, so that a further
          rollback undoes the one before it.
        </p>
      )}
      {data && !isUndone && <Changes plan={data.plan} />}
      {data && !isUndone && hasStopped && (
        <Notice>Services that are rolled back also start. Others stay stopped.</Notice>
      )}
      {data?.store.damage && (
        <Notice tone="warning">
          <Text>{`Note that ${data.store.damage}.`}</Text>
        </Notice>
      )}
      {data && data.plan.tied.length > 0 && (
        <Notice tone="warning">
          <Text>{`Note that ${tiedText(data.plan.tied)}.`}</Text>
        </Notice>
      )}
      {withData.length > 0 && (
        <>
          <Notice tone="warning" title="Data is not rolled back">
            The later version may have migrated the data of <Text>{withData.join(', ')}</Text>.
          </Notice>
          <Checkbox label="The earlier version can read this data" value={hasAgreed} onChange={setAgreed} />
        </>
      )}
    </OperationDialog>
  );
}

/** Kubernetes cannot restore a finished Job without running it. */
const NOT_RUN_AGAIN = 'not run again, and not listed until the next deployment';

function Changes({ plan: { deployedAt, services, restored } }: { plan: RollbackPlan }): ReactElement {
  const imagesOf = (name: string): string => {
    const { live, object } = restored.find((one) => isWorkload(one.object) && serviceOf(one.object) === name) ?? {};
    return [...new Set([live, object].flatMap((one) => (one ? imageOf(one) : [])))].map(shortImage).join(' → ');
  };
  const columns: Column<RolledBackService>[] = [
    { header: 'Service', cell: ({ name }) => <Text>{name}</Text> },
    { header: 'Will be', cell: ({ change }) => (change === 'not run again' ? NOT_RUN_AGAIN : change) },
    {
      header: 'Image',
      cell: ({ name }) => (
        <code className="wrap">
          <Text>{imagesOf(name) || '–'}</Text>
        </code>
      ),
    },
  ];
  return (
    <>
      <p>
        This undoes the deployment of <Age time={deployedAt} ago />, including its variables. The next deployment
        applies the Compose file again.
      </p>
      <Table label="Changes" columns={columns} rows={services} rowKey={({ name }) => name} />
    </>
  );
}
