/** Draws one lane for each kind of step and for each check. The history has the same facts as text. */
import type { ReactElement, ReactNode } from 'react';
import type { ExperimentRecord, RecordedCheck, RecordedStep } from '../../../schemas/chaos/experiment-record.js';
import { Card } from '../../ui/card.js';
import { Status } from '../../ui/status.js';
import { plural, Text, visibleText } from '../../ui/text.js';
import { checkOutcome, type Outcome, spanOutcome, stepOutcome } from './outcomes.js';
import type { RunState } from './run.js';
import { type Extent, TimeScale } from './time-scale.js';

export function TimelineCard({ record, state }: { record: ExperimentRecord; state: RunState }): ReactElement {
  const scale = new TimeScale(record);
  const isComplete = state === 'passed' || state === 'failed';
  return (
    <Card title="Timeline" actions={<Legend />}>
      <div className="experiment-lanes">
        <Axis scale={scale} />
        <h3 className="muted small">Steps</h3>
        {record.steps.length === 0 && <p className="muted">No step has run.</p>}
        {Array.from(
          Map.groupBy(record.steps, ({ action }) => action),
          ([action, steps]) => (
            <StepLane key={action} action={action} steps={steps} scale={scale} />
          ),
        )}
        {record.omittedSteps > 0 && <p className="muted">{plural(record.omittedSteps, 'later step')} not recorded.</p>}
        <h3 className="muted small">Checks</h3>
        {record.checks.map((check, index) => (
          <CheckLane key={index} check={check} scale={scale} isComplete={isComplete} />
        ))}
      </div>
    </Card>
  );
}

function StepLane({
  action,
  steps,
  scale,
}: {
  action: string;
  steps: readonly RecordedStep[];
  scale: TimeScale;
}): ReactElement {
  const skipped = steps.filter(({ error }) => error !== undefined).length;
  const label = (
    <>
      <code className="wrap">
        <Text>{action}</Text>
      </code>
      {skipped > 0 && <Status tone="warning">{`${skipped} of ${steps.length} not injected`}</Status>}
    </>
  );
  return (
    <Lane label={label} scale={scale}>
      {steps.map((step, index) => (
        <Bar key={index} extent={scale.extent(step.atMs, step.atMs + step.forMs)} outcome={stepOutcome(step)} />
      ))}
    </Lane>
  );
}

function CheckLane({
  check,
  scale,
  isComplete,
}: {
  check: RecordedCheck;
  scale: TimeScale;
  isComplete: boolean;
}): ReactElement {
  const { tone, text } = checkOutcome(check, isComplete);
  const label = (
    <>
      <span className="wrap">
        <Text>{check.name}</Text>
      </span>
      <Status tone={tone}>{text}</Status>
    </>
  );
  return (
    <Lane label={label} scale={scale}>
      {check.spans.map((span, index) => (
        <Bar key={index} extent={scale.extent(span.fromMs, span.toMs)} outcome={spanOutcome(check, span)} />
      ))}
    </Lane>
  );
}

function Lane({ label, scale, children }: { label: ReactNode; scale: TimeScale; children: ReactNode }): ReactElement {
  return (
    <div className="experiment-lane">
      <div className="experiment-label">{label}</div>
      <div className="experiment-track" aria-hidden="true">
        {scale.ticks().map(({ atMs }) => (
          <i key={atMs} className="experiment-gridline" style={scale.extent(atMs, atMs)} />
        ))}
        {children}
      </div>
    </div>
  );
}

function Bar({ extent, outcome: { tone, text } }: { extent: Extent; outcome: Outcome }): ReactElement {
  return <i className="experiment-bar" data-tone={tone} style={extent} title={visibleText(text)} />;
}

function Axis({ scale }: { scale: TimeScale }): ReactElement {
  return (
    <div className="experiment-lane" aria-hidden="true">
      <div className="experiment-axis muted small numeric">
        {scale.ticks().map(({ atMs, label }) => (
          <span key={atMs} style={{ left: scale.extent(atMs).left }}>
            {label}
          </span>
        ))}
      </div>
    </div>
  );
}

const LEGEND: readonly Outcome[] = [
  { tone: 'progress', text: 'Fault' },
  { tone: 'ok', text: 'Passed' },
  { tone: 'warning', text: 'Tolerated' },
  { tone: 'error', text: 'Broken' },
];

function Legend(): ReactElement {
  return (
    <div className="experiment-legend muted small" aria-hidden="true">
      {LEGEND.map(({ tone, text }) => (
        <span key={tone}>
          <i className="experiment-bar" data-tone={tone} /> {text}
        </span>
      ))}
    </div>
  );
}
