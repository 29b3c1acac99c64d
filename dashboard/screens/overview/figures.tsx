/** The figures at the top of the overview. Each covers only what the user may list. */
import type { ReactElement } from 'react';
import type { NodeSum, ResourceAmounts } from '../../../schemas/windows/node-sums.js';
import type { Window } from '../../../schemas/windows/window.js';
import { resources } from '../../data/resource.js';
import { useNodeSums } from '../../data/use-node-sums.js';
import { useHasMemberPods } from '../../data/use-user-namespaces.js';
import { useWindow } from '../../data/use-window.js';
import { Stat, Stats } from '../../ui/card.js';
import { Meter } from '../../ui/meter.js';
import { plural, visibleText } from '../../ui/text.js';
import { formatBytes } from '../../../schemas/text/format-bytes.js';
import { type Usage, useUsage } from './use-usage.js';

/** Each measurement is a request to every node, and one for each namespace. Beyond these, requests are shown. */
const MEASURED_NODES_MAX = 200;
const MEASURED_NAMESPACES_MAX = 10;
const LOW_DISK_FRACTION = 0.1;
const CORDONED = 'Ready,SchedulingDisabled';

const sum = (numbers: readonly number[]): number => numbers.reduce((total, value) => total + value, 0);
const formatCores = (millis: number): string =>
  `${(millis / 1_000).toLocaleString('en', { maximumFractionDigits: 2 })} ${millis === 1_000 ? 'core' : 'cores'}`;

export function Figures({ namespaces }: { namespaces: readonly string[] }): ReactElement {
  const nodes = useWindow({ resource: resources.nodes, limit: 0 });
  const pods = useWindow({ resource: resources.pods, namespaces, limit: 0 });
  const sums = useNodeSums({ namespaces }).data?.nodes;
  const hasMemberPods = useHasMemberPods(namespaces);
  const scope = pods.data?.scope.namespaces;
  const isOfNodes = nodes.error?.code !== 403;
  const isTooLarge =
    (sums?.length ?? 0) > MEASURED_NODES_MAX || (!isOfNodes && (scope?.length ?? 0) > MEASURED_NAMESPACES_MAX);
  const isMeasured = sums && !isTooLarge && (isOfNodes ? nodes.data : scope);
  const { data, error } = useUsage(isMeasured ? (isOfNodes ? 'nodes' : 'pods') : undefined, scope ?? []);
  const Amount = isTooLarge || error ? Requested : Used;
  const amounts = { sums, usages: data, isOfNodes };
  return (
    <Stats>
      {isOfNodes && <Readiness label="Nodes ready" href="/map" window={nodes.data} />}
      {hasMemberPods && pods.data?.total === 0 ? (
        <Stat label="Pods ready" value="–" detail="Pods in members are not counted" />
      ) : (
        <Readiness
          label={hasMemberPods ? 'Pods ready at the hub' : 'Pods ready'}
          href="/resources/pods"
          window={pods.data}
        />
      )}
      <Amount {...amounts} name="CPU" amount="cpuMillis" format={formatCores} />
      <Amount {...amounts} name="Memory" amount="memoryBytes" format={formatBytes} />
      {isOfNodes && Amount === Used && <FreeDisk usages={data} />}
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

interface AmountProps {
  readonly name: string;
  readonly sums: readonly NodeSum[] | undefined;
  readonly usages: readonly Usage[] | undefined;
  readonly isOfNodes: boolean;
  readonly amount: keyof ResourceAmounts & keyof Usage;
  readonly format: (amount: number) => string;
}

function Requested({ name, sums, amount, format }: AmountProps): ReactElement {
  const label = `${name} requested`;
  if (!sums) return <Stat label={label} value="–" detail={'\u00a0'} />;
  const requested = sum(sums.filter((one) => one.name !== '').map(({ requests }) => requests[amount]));
  const allocatable = sum(sums.map(({ node }) => node?.allocatable[amount] ?? 0));
  if (allocatable === 0) return <Stat label={label} value={format(requested)} detail="By scheduled pods" />;
  return <Share label={label} value={requested} max={allocatable} format={format} />;
}

/** A node that does not report must not count as idle. */
function Used({ name, sums = [], usages, isOfNodes, amount, format }: AmountProps): ReactElement {
  const label = `${name} used`;
  if (!usages?.length) return <Stat label={label} value="–" detail={usages ? 'No measurements' : '\u00a0'} />;
  const used = sum(usages.map((usage) => usage[amount]));
  if (!isOfNodes) return <Stat label={label} value={format(used)} detail="By running pods" />;
  const nodes = sums.filter(({ node }) => node);
  const measured = nodes.filter((node) => usages.some((usage) => usage.name === node.name));
  const max = sum(measured.map(({ node }) => node!.allocatable[amount]));
  const note = measured.length < nodes.length ? `, without ${plural(nodes.length - measured.length, 'node')}` : '';
  return <Share label={label} value={used} max={max} format={format} note={note} />;
}

type ShareProps = Pick<AmountProps, 'format'> & { label: string; value: number; max: number; note?: string };

function Share({ label, value, max, format, note = '' }: ShareProps): ReactElement {
  return (
    <Stat
      label={label}
      value={
        <>
          {max > 0 ? `${Math.round((100 * value) / max)}%` : '–'}
          <span className="figure-meter">
            <Meter label={label} value={value} max={max} text="" />
          </span>
        </>
      }
      detail={`${format(value).replace(/ cores?/, '')} of ${format(max)}${note}`}
    />
  );
}

/** Shows the fullest node, which a sum would hide. */
function FreeDisk({ usages }: Pick<AmountProps, 'usages'>): ReactElement {
  const disks = (usages ?? []).flatMap(({ name, disk }) =>
    disk ? { name, ...disk, free: disk.availableBytes / disk.capacityBytes } : [],
  );
  const [fullest] = disks.sort((a, b) => a.free - b.free);
  if (!fullest) return <Stat label="Disk free" value="–" detail={usages ? 'No measurements' : '\u00a0'} />;
  const { name, availableBytes, capacityBytes, free } = fullest;
  const where = usages!.length > 1 ? ` on ${name}, the fullest node` : '';
  return (
    <Stat
      label="Disk free"
      tone={free < LOW_DISK_FRACTION ? 'warning' : undefined}
      value={formatBytes(availableBytes)}
      detail={`${Math.floor(free * 100)}% of ${formatBytes(capacityBytes)}${where}`}
    />
  );
}
