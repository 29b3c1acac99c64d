/** Problems, each with its cause, the evidence and the next steps. */
import { type ReactElement, useId, useState } from 'react';
import { Link } from 'wouter';
import { CONTROL_PLANE_KIND, type Problem, type ProblemObject } from '../../../schemas/problems/problem.js';
import { hasRollouts } from '../../../health/workload-health.js';
import { useObject } from '../../data/use-object.js';
import { ObjectLink } from '../../shell/details.js';
import { Age } from '../../ui/age.js';
import { CopyButton } from '../../ui/code.js';
import { Pager } from '../../ui/pager.js';
import { Sentence } from '../../ui/sentence.js';
import { Badge, StatusIcon } from '../../ui/status.js';
import { plural, Text, visibleText } from '../../ui/text.js';
import { workloadPath } from '../applications/application.js';
import { LogText } from '../logs/log-text.js';
import { useRevisions } from '../rollouts/use-revisions.js';
import { WORKLOAD_RESOURCES } from '../rollouts/workload.js';
import { ProblemActions, toRef } from './problem-actions.js';
import { titleOf } from './use-problems.js';
import './overview.css';

/** A problem of a workload holds two streams open, and a tab has 256. */
const PAGE_SIZE = 20;

const keyOf = ({ owner, reason }: Problem): string => `${owner.namespace}/${owner.kind}/${owner.name}/${reason}`;

function labelOf({ kind, namespace, name }: ProblemObject): string {
  // There is only one, and its name `default` would read like the namespace.
  if (kind === 'BackupPolicy') return 'Backups';
  return namespace ? `${namespace}/${name}` : name;
}

export function ProblemList({ problems }: { problems: readonly Problem[] }): ReactElement {
  const [wanted, setStart] = useState(0);
  const start = wanted < problems.length ? wanted : 0;
  const shown = problems.slice(start, start + PAGE_SIZE);
  return (
    <>
      {shown.map((problem) => (
        <ProblemItem key={keyOf(problem)} problem={problem} />
      ))}
      <Pager label="problems" offset={start} size={PAGE_SIZE} total={problems.length} onChange={setStart} />
    </>
  );
}

function ProblemItem({ problem }: { problem: Problem }): ReactElement {
  const { owner, severity, objects, count, log, event, command } = problem;
  const id = useId();
  const workload = useObject(
    hasRollouts(owner.kind) ? WORKLOAD_RESOURCES.get(owner.kind) : undefined,
    owner.namespace,
    owner.name,
  ).data;
  const [newest, earlier] = useRevisions(workload).data ?? [];
  const tone = severity === 'critical' ? 'error' : 'warning';
  const name = <Text>{labelOf(owner)}</Text>;
  const affected = objects[0];
  return (
    <article className="problem" aria-labelledby={id}>
      <StatusIcon tone={tone} label={severity} />
      <div className="problem-summary">
        <h3 id={id} className="row">
          {WORKLOAD_RESOURCES.has(owner.kind) ? (
            <Link className="wrap" href={workloadPath(owner)}>
              {name}
            </Link>
          ) : owner.kind === CONTROL_PLANE_KIND ? (
            name
          ) : (
            <ObjectLink className="wrap" to={toRef(owner)}>
              {name}
            </ObjectLink>
          )}{' '}
          <Badge tone={tone}>{titleOf(problem)}</Badge>
        </h3>
        <p className="muted small">
          <Text>{owner.kind}</Text>
          {affected && affected.kind !== owner.kind && (
            <>
              {' '}
              · <Text>{plural(count, affected.kind === 'Pod' ? 'pod' : affected.kind)}</Text>
            </>
          )}
          {' · began '}
          <Age time={problem.since} ago />
          {newest && earlier && (
            <>
              {' '}
              · revision {newest.number}, from <Age time={newest.time} ago />
              {newest.changeCause && (
                <>
                  : “<Text>{newest.changeCause.slice(0, 100)}</Text>”
                </>
              )}
            </>
          )}
        </p>
        <p className="problem-cause wrap">
          <Text>{problem.cause}</Text>
        </p>
        <p className="secondary wrap">
          <Sentence text={problem.advice} />
        </p>
      </div>
      <div className="problem-evidence mono">
        {event && (
          <p className="wrap">
            <span className="muted">Event: </span>
            <Text>{event}</Text>
          </p>
        )}
        {log?.lines.map((line, at) => (
          <div key={at} className="problem-line">
            <LogText text={line} />
          </div>
        ))}
        <div className="problem-command">
          <code className="muted wrap">
            <Text>{command}</Text>
          </code>
          <CopyButton text={visibleText(command)} label="Copy command" />
        </div>
      </div>
      <div className="problem-actions">
        <ProblemActions problem={problem} revised={earlier && workload} />
      </div>
    </article>
  );
}
