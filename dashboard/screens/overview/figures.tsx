/** The figures at the top of the overview. Each covers only what the user may list. */
import type { ReactElement } from 'react';
import type { NodeSum, ResourceAmounts } from '../../../schemas/windows/node-sums.js';
import type { Window } from '../../../schemas/windows/window.js';
import { resources } from '../../data/resource.js';
import { useNodeSums } from '../../data/use-node-sums.js';
import { useWindow } from '../../data/use-window.js';
import { Stat, Stats } from '../../ui/card.js';
import { Meter } from '../../ui/meter.js';
import { visibleText } from '../../ui/text.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';

const CORDONED = 'Ready,SchedulingDisabled';

const sum = (numbers: readonly number[]): number => numbers.reduce((total, value) => total + value, 0);
const formatCores = (millis: number): string =>
  `${(millis / 1_000).toLocaleString('en', { maximumFractionDigits: 2 })} ${millis === 1_000 ? 'core' : 'cores'}`;

export function Figures({ namespaces }: { namespaces: readonly string[] }): ReactElement {
  const nodes = useWindow({ resource: resources.nodes, limit: 0 });
  const pods = useWindow({ resource: resources.pods, namespaces, limit: 0 });
  const sums = useNodeSums({ namespaces }).data?.nodes;
  return (
    <Stats>
      {nodes.error?.code !== 403 && <Readiness label="Nodes ready" href="/map" window={nodes.data} />}
      <Readiness label="Pods ready" href="/resources/pods" window={pods.data} />
      <Requests label="CPU requested" sums={sums} amount="cpuMillis" format={formatCores} />
      <Requests label="Memory requested" sums={sums} amount="memoryBytes" format={formatBytes} />
    </Stats>
  );
}

/** Finished pods are not counted. */
function Readiness({ label, href, window }: { label: string; href: string; window: Window | undefined }): ReactElement {
  if (!window?.counts) return <Stat label={label} value="–" detail={'\u00a0'} />;
  const counts = window.counts.filter(({ health }) => health !== 'neutral');
  const others = counts.filter(({ health }) => health !== 'ok');
  const total = sum(counts.map(({ count }) => count));
  const ready = total - sum(others.filter(({ status }) => status !== CORDONED).map(({ count }) => count));
  const worst = others[0]?.health;
  const describe = (groups: readonly (readonly [string, number])[]): string =>
    groups.map(([word, count]) => `${count.toLocaleString('en')} ${visibleText(word)}`).join(', ');
  const exact = describe(others.map(({ status, count }) => [status === CORDONED ? 'cordoned' : status, count]));
  const byWord = Map.groupBy(others, ({ status, health }) =>
    status === CORDONED ? 'cordoned' : health === 'error' ? 'failing' : 'not ready',
  );
  const detail =
    others.length === 1
      ? exact
      : describe([...byWord].map(([word, own]) => [word, sum(own.map(({ count }) => count))]));
  return (
    <Stat
      label={label}
      href={href}
      tone={worst === 'error' || worst === 'warning' ? worst : undefined}
      value={
        <span>
          {ready.toLocaleString('en')}
          <span className="figure-total"> / {total.toLocaleString('en')}</span>
        </span>
      }
      detail={
        <div className="truncate" title={exact}>
          {detail || (total > 0 ? 'All ready' : 'None')}
        </div>
      }
    />
  );
}

interface RequestsProps {
  readonly label: string;
  readonly sums: readonly NodeSum[] | undefined;
  readonly amount: keyof ResourceAmounts;
  readonly format: (amount: number) => string;
}

function Requests({ label, sums, amount, format }: RequestsProps): ReactElement {
  if (!sums) return <Stat label={label} value="–" detail={'\u00a0'} />;
  const requested = sum(sums.filter(({ name }) => name !== '').map(({ requests }) => requests[amount]));
  const allocatable = sum(sums.map(({ node }) => node?.allocatable[amount] ?? 0));
  if (allocatable === 0) return <Stat label={label} value={format(requested)} detail="By scheduled pods" />;
  return (
    <Stat
      label={label}
      value={
        <>
          {Math.round((100 * requested) / allocatable)}%
          <span className="figure-meter">
            <Meter label={label} value={requested} max={allocatable} text="" />
          </span>
        </>
      }
      detail={`${format(requested).replace(/ cores?/, '')} of ${format(allocatable)}`}
    />
  );
}
