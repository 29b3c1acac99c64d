/** Lists each step, and each change in a check's outcome, in order. */
import type { ReactElement } from 'react';
import type { ExperimentRecord } from '../../../schemas/chaos/experiment-record.js';
import { Card } from '../../ui/card.js';
import { StatusIcon } from '../../ui/status.js';
import { Text } from '../../ui/text.js';
import { type Outcome, spanOutcome, stepOutcome } from './outcomes.js';
import { secondsText } from './run.js';

interface Entry extends Outcome {
  readonly atMs: number;
  readonly subject: string;
}

function entriesOf({ steps, checks }: ExperimentRecord): Entry[] {
  const ofSteps = steps.map((step) => ({ atMs: step.atMs, subject: step.action, ...stepOutcome(step) }));
  const ofChecks = checks.flatMap((check) =>
    check.spans.map((span) => ({ atMs: span.fromMs, subject: check.name, ...spanOutcome(check, span) })),
  );
  return [...ofSteps, ...ofChecks].sort((a, b) => a.atMs - b.atMs);
}

export function HistoryCard({ record }: { record: ExperimentRecord }): ReactElement {
  const { faultsFromMs } = record;
  return (
    <Card title="History" description={faultsFromMs !== undefined && 'Times count from the start of the faults.'} flush>
      <ol>
        {entriesOf(record).map(({ atMs, subject, tone, text }, index) => (
          <li key={index} className="experiment-entry">
            <span className="muted numeric">{secondsText(atMs - (faultsFromMs ?? 0))}</span>
            <StatusIcon tone={tone} />
            <strong className="wrap">
              <Text>{subject}</Text>
            </strong>
            <span className="secondary wrap">
              <Text>{text}</Text>
            </span>
          </li>
        ))}
      </ol>
    </Card>
  );
}
