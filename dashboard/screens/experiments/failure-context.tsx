/** What led to an experiment's failure, and what the run left out because of it. */
import type { ReactElement } from 'react';
import type { ExperimentRecord, RecordedStep } from '../../../schemas/chaos/experiment-record.js';
import { plural, Text } from '../../ui/text.js';
import { secondsText } from './run.js';

/** The last fault before a check began to fail for longer than it tolerates. */
function findStepBeforeFailure({ checks, steps, omittedSteps }: ExperimentRecord): RecordedStep | undefined {
  const starts = checks
    .filter(({ isBroken }) => isBroken)
    .flatMap(({ spans, tolerateMs }) => {
      const failures = spans.filter(({ failure }) => failure !== undefined);
      return (failures.find(({ fromMs, toMs }) => toMs - fromMs > tolerateMs) ?? failures.at(-1))?.fromMs ?? [];
    });
  if (starts.length === 0) return undefined;
  const step = steps.findLast(({ atMs, error }) => error === undefined && atMs <= Math.min(...starts));
  return omittedSteps > 0 && step === steps.at(-1) ? undefined : step;
}

export function FailureContext({ record }: { record: ExperimentRecord }): ReactElement {
  const step = findStepBeforeFailure(record);
  const { unrunSteps = 0, unrunActions = [], faultsFromMs = 0 } = record;
  return (
    <>
      {step && (
        <p className="wrap">
          The last step before the failure was{' '}
          <code>
            <Text>{step.action}</Text>
          </code>
          , at {secondsText(step.atMs - faultsFromMs)}.
        </p>
      )}
      {unrunSteps > 0 && (
        <p className="wrap">
          The run stopped early, and skipped {plural(unrunSteps, 'step')}: <Text>{unrunActions.join('; ')}</Text>
        </p>
      )}
    </>
  );
}
