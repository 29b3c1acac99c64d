import type { ReactElement } from 'react';
import type { Condition, Pod } from '../../schemas/meta/object.js';
import type { Target } from '../actions/target.js';
import { Age } from '../ui/age.js';
import { type Fact, Facts, Labels } from '../ui/facts.js';
import { Notice } from '../ui/states.js';
import { Status, type Tone } from '../ui/status.js';
import { Text } from '../ui/text.js';
import { Containers } from './containers.js';
import { DataEntries } from './data-entries.js';
import { PodFaultNotice } from './fault-notice.js';
import { LAST_APPLIED } from './last-applied.js';
import { OutageNotice } from './outage-notice.js';
import { itemsOf, podSpecOf } from './references.js';
import { PodList, Relations } from './relations.js';
import { Section } from './section.js';
import { usePrinted } from './use-printed.js';
import { BackupSection } from './claim-backup.js';
import { UsageSection } from './claim-usage.js';

/** Columns that the header or another section shows. */
const SHOWN_ELSEWHERE = new Set(['Name', 'Age', 'Created At', 'Status', 'Containers', 'Images', 'Node', 'Data']);
const BAD_IF_TRUE = /Pressure$|Unavailable$|Fail|FaultInjected$|Error|Degraded|Stalled|Conflicted|^DisruptionTarget$/;
const NEITHER_GOOD_NOR_BAD = /^(ScalingLimited|Suspended|Terminating|Reconciling)$/;
const ANNOTATION_LENGTH_MAX = 400;

export function Summary({ target }: { target: Target }): ReactElement {
  const { kind, object } = target;
  const { creationTimestamp, deletionTimestamp, finalizers = [], labels = {} } = object.metadata;
  const columns = [...(usePrinted(target) ?? [])].filter(
    ([name, value]) => !SHOWN_ELSEWHERE.has(name) && !/^<(none|unknown|unset)>$/.test(value),
  );
  const taints =
    kind.type === 'nodes' ? itemsOf<{ key: string; value?: string; effect: string }>(object['spec']?.taints) : [];
  const annotations = Object.entries(object.metadata.annotations ?? {}).filter(([key]) => key !== LAST_APPLIED);
  const facts: Fact[] = [
    // An age in a cell, as in `3 (5m ago)`, would not advance.
    ...columns.map(([name, value]): Fact => [name, value.replace(/ \(\w+ ago\)$/, '')]),
    ['Taints', taints.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`).join(', ')],
    ['Created', <Age key="age" time={creationTimestamp} ago />],
    ['Labels', Object.keys(labels).length > 0 && <Labels labels={labels} />],
  ];
  return (
    <>
      <div className="details-section">
        {deletionTimestamp && (
          <Notice tone="warning" title="Being deleted">
            {finalizers.length > 0 && <Text>{`Waiting for the finalizers ${finalizers.join(', ')}.`}</Text>}
          </Notice>
        )}
        {kind.type === 'pods' && <PodFaultNotice pod={object as Pod} />}
        {kind.type === 'nodes' && <OutageNotice node={object.metadata.name} />}
        <Facts items={facts} />
      </div>
      {podSpecOf(object) && <Containers object={object} />}
      {(kind.type === 'configmaps' || kind.type === 'secrets') && <DataEntries target={target} />}
      {kind.type === 'persistentvolumeclaims' && <UsageSection claim={object} />}
      {kind.type === 'persistentvolumeclaims' && <BackupSection claim={object} />}
      <PodList target={target} />
      <Conditions conditions={itemsOf<Condition>(object['status']?.conditions)} />
      <Relations target={target} />
      {annotations.length > 0 && (
        <Section title="Annotations">
          <dl className="details-list small wrap">
            {annotations.map(([key, value]) => (
              <div key={key}>
                <dt className="muted">
                  <Text>{key}</Text>
                </dt>
                <dd>
                  <Text>
                    {value.length > ANNOTATION_LENGTH_MAX ? `${value.slice(0, ANNOTATION_LENGTH_MAX)}…` : value}
                  </Text>
                </dd>
              </div>
            ))}
          </dl>
        </Section>
      )}
    </>
  );
}

function conditionTone({ type, status, reason }: Condition): Tone {
  if (NEITHER_GOOD_NOR_BAD.test(type) || reason === 'PodCompleted') return 'neutral';
  return status === (BAD_IF_TRUE.test(type) ? 'False' : 'True') ? 'ok' : 'warning';
}

function Conditions({ conditions }: { conditions: readonly Condition[] }): ReactElement | null {
  if (conditions.length === 0) return null;
  return (
    <Section title="Conditions">
      <ul className="details-list">
        {conditions.map((condition, index) => {
          const tone = conditionTone(condition);
          const explanation = [condition.reason, condition.message].filter(Boolean).join(': ');
          return (
            <li key={index}>
              <div className="row">
                <Status tone={tone}>
                  <Text>{condition.type}</Text>
                </Status>
                <span className="muted">
                  <Text>{condition.status}</Text>
                </span>
                <span className="spacer" />
                <span className="muted small">
                  <Age time={condition.lastTransitionTime} ago />
                </span>
              </div>
              {tone !== 'ok' && explanation && (
                <p className="details-note">
                  <Text>{explanation}</Text>
                </p>
              )}
            </li>
          );
        })}
      </ul>
    </Section>
  );
}
