import { type ReactElement, useEffect, useState } from 'react';
import { matchesSelector, type SelectorInput } from '../../schemas/meta/label-selector.js';
import { keyOfObject, type Pod, type PodDisruptionBudget } from '../../schemas/meta/object.js';
import { hasLocalData, isUnmanaged, staysOnNode } from '../../schemas/workloads/drain-rules.js';
import { resources } from '../data/resource.js';
import { useList } from '../data/use-list.js';
import { Button } from '../ui/button.js';
import { Card } from '../ui/card.js';
import { Dialog } from '../ui/dialog.js';
import { Checkbox } from '../ui/inputs.js';
import { Meter } from '../ui/meter.js';
import { ErrorNotice, Notice } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { type Column, Table } from '../ui/table.js';
import { plural, Text } from '../ui/text.js';
import { toast } from '../ui/toast.js';
import { ConfirmDialog } from './confirm-dialog.js';
import { drain, drainBlocker, type DrainOptions, type DrainPlan, type Eviction, PODS_PER_NODE_MAX } from './drain.js';
import { DrainResult } from './drain-result.js';
import { kubectl } from './kubectl.js';

interface Props {
  readonly node: string;
  readonly nodeUid: string;
  readonly onClose: () => void;
}

const BUDGETS = { group: 'policy', version: 'v1', plural: 'poddisruptionbudgets' };
const STATES = {
  waiting: ['neutral', 'Waiting'],
  blocked: ['warning', 'Blocked'],
  terminating: ['progress', 'Terminating'],
  evicted: ['ok', 'Evicted'],
  failed: ['error', 'Failed'],
} as const;
const COLUMNS: readonly Column<Eviction>[] = [
  {
    header: 'Pod',
    cell: ({ pod, message }) => (
      <>
        <Text>{keyOfObject(pod)}</Text>
        {message && (
          <p className="muted small">
            <Text>{message}</Text>
          </p>
        )}
      </>
    ),
  },
  { header: 'State', width: 130, cell: ({ state }) => <Status tone={STATES[state][0]}>{STATES[state][1]}</Status> },
];

const uidsOf = (pods: readonly Pod[]): ReadonlySet<string> => new Set(pods.map(({ metadata }) => metadata.uid));
const hasClaim = ({ spec }: Pod): boolean => spec.volumes?.some((volume) => volume.persistentVolumeClaim) ?? false;

export function DrainDialog(props: Props): ReactElement {
  const [plan, setPlan] = useState<DrainPlan>();
  return plan ? <DrainProgress plan={plan} onClose={props.onClose} /> : <DrainQuestion {...props} onStart={setPlan} />;
}

function DrainQuestion({
  node,
  nodeUid,
  onClose,
  onStart,
}: Props & { onStart: (plan: DrainPlan) => void }): ReactElement {
  /** For each option, the pods that its checkbox named when the user ticked it. A further pod unticks it. */
  const [consents, setConsents] = useState<Partial<Record<keyof DrainOptions, ReadonlySet<string>>>>({});
  const { data, error } = useList<Pod>(resources.pods, {
    fieldSelector: `spec.nodeName=${node}`,
    limit: PODS_PER_NODE_MAX,
  });
  const budgets = useList<PodDisruptionBudget>(BUDGETS).data?.items ?? [];
  const pods = data?.items.filter((pod) => !staysOnNode(pod)) ?? [];
  const staying = (data?.items.length ?? 0) - pods.length;
  const exhausted = budgets.filter(
    ({ metadata, spec, status }) =>
      status?.disruptionsAllowed === 0 &&
      pods.some(
        (pod) =>
          pod.metadata.namespace === metadata.namespace &&
          matchesSelector(spec?.selector as SelectorInput, pod.metadata.labels),
      ),
  );
  const hasConsent = (option: keyof DrainOptions, affected: readonly Pod[]): boolean =>
    affected.length > 0 && affected.every(({ metadata }) => consents[option]?.has(metadata.uid));
  const options: DrainOptions = {
    force: hasConsent('force', pods.filter(isUnmanaged)),
    deleteEmptyDirData: hasConsent('deleteEmptyDirData', pods.filter(hasLocalData)),
  };
  const flags = [options.force ? ['--force'] : [], options.deleteEmptyDirData ? ['--delete-emptydir-data'] : []].flat();
  const consent = (option: keyof DrainOptions, text: string, affected: Pod[]): ReactElement | false =>
    affected.length > 0 && (
      <Checkbox
        label={<Text>{`${text}: ${affected.map(keyOfObject).join(', ')}`}</Text>}
        value={options[option]}
        onChange={(value) => setConsents({ ...consents, [option]: uidsOf(value ? affected : []) })}
      />
    );
  return (
    <ConfirmDialog
      title={`Drain ${node}?`}
      label="Drain"
      danger
      keepOpen
      disabledReason={data ? drainBlocker(pods, options) : (error?.message ?? 'Loading the pods…')}
      command={kubectl(['drain', node, '--ignore-daemonsets', ...flags])}
      run={() => onStart({ node, nodeUid, shownPods: uidsOf(pods) })}
      onClose={onClose}
    >
      <p>
        This cordons the node and evicts {data ? plural(pods.length, 'pod') : 'its pods'}. Controllers start
        replacements on other nodes.
        {staying > 0 && ` ${plural(staying, 'DaemonSet or static pod stays', 'DaemonSet or static pods stay')}.`}
      </p>
      {pods.some(hasClaim) && (
        <p>
          A pod with a volume on this node's disk gets no replacement until the node is uncordoned or the volume is
          moved.
        </p>
      )}
      {error && <ErrorNotice title="Could not list the pods" error={error} />}
      {exhausted.length > 0 && (
        <Notice tone="warning" title="The drain will wait for these disruption budgets">
          {exhausted.map((budget) => (
            <p key={budget.metadata.uid}>
              <Text>{keyOfObject(budget)}</Text> needs {plural(budget.status!.desiredHealthy ?? 0, 'healthy pod')} and
              has {budget.status!.currentHealthy}.
            </p>
          ))}
        </Notice>
      )}
      {consent('force', 'Delete pods that no controller will recreate', pods.filter(isUnmanaged))}
      {consent('deleteEmptyDirData', 'Delete the ephemeral volumes and emptyDir data of', pods.filter(hasLocalData))}
    </ConfirmDialog>
  );
}

function describeStop(evictions: readonly Eviction[]): string {
  const begun = evictions.filter(({ state }) => state === 'evicted' || state === 'terminating').length;
  return `Evicted ${begun} of ${plural(evictions.length, 'pod')}. The node stays cordoned.`;
}

function DrainProgress({ plan, onClose }: { plan: DrainPlan; onClose: () => void }): ReactElement {
  const [evictions, setEvictions] = useState<readonly Eviction[]>([]);
  const [outcome, setOutcome] = useState<{ error?: unknown }>();
  useEffect(() => {
    const run = new AbortController();
    drain(plan, setEvictions, run.signal).then(
      () => setOutcome({}),
      (error: unknown) => setOutcome({ error }),
    );
    return () => run.abort();
  }, [plan]);
  const evicted = evictions.filter(({ state }) => state === 'evicted').length;
  const failed = evictions.filter(({ state }) => state === 'failed').length;
  const close = (): void => {
    if (!outcome) toast(`Stopped draining ${plan.node}`, 'warning', describeStop(evictions));
    onClose();
  };
  return (
    <Dialog
      title={`Drain ${plan.node}`}
      onClose={close}
      footer={
        <Button variant={outcome && 'primary'} onClick={close} data-autofocus>
          {outcome ? 'Done' : 'Stop draining'}
        </Button>
      }
    >
      {!outcome && <p className="secondary">Keep this dialog open. If you stop, the node stays cordoned.</p>}
      {outcome?.error !== undefined && <ErrorNotice title="The drain stopped" error={outcome.error} />}
      {outcome && !outcome.error && failed > 0 && (
        <Notice tone="error" title={`${plural(failed, 'pod')} could not be evicted`} />
      )}
      {outcome && !outcome.error && failed === 0 && <DrainResult plan={plan} />}
      {evictions.length > 0 && (
        <>
          <Meter
            label="Evicted pods"
            tone="progress"
            value={evicted}
            max={evictions.length}
            text={`${evicted} of ${evictions.length} evicted`}
          />
          <Card flush>
            <Table label="Evictions" columns={COLUMNS} rows={evictions} rowKey={({ pod }) => pod.metadata.uid} />
          </Card>
        </>
      )}
    </Dialog>
  );
}
