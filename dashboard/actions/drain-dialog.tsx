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
import { ConfirmDialog } from './confirm-dialog.js';
import { drain, drainBlocker, type DrainOptions, type Eviction } from './drain.js';
import { kubectl } from './kubectl.js';

interface Props {
  readonly node: string;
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

const hasClaim = ({ spec }: Pod): boolean => spec.volumes?.some((volume) => volume.persistentVolumeClaim) ?? false;

export function DrainDialog(props: Props): ReactElement {
  const [options, setOptions] = useState<DrainOptions>();
  return options ? <DrainProgress {...props} options={options} /> : <DrainPlan {...props} onStart={setOptions} />;
}

function DrainPlan({ node, onClose, onStart }: Props & { onStart: (options: DrainOptions) => void }): ReactElement {
  const [options, setOptions] = useState<DrainOptions>({ force: false, deleteEmptyDirData: false });
  const { data, error } = useList<Pod>(resources.pods, { fieldSelector: `spec.nodeName=${node}`, limit: 5000 });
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
  const flags = [options.force ? ['--force'] : [], options.deleteEmptyDirData ? ['--delete-emptydir-data'] : []].flat();
  const consent = (option: keyof DrainOptions, text: string, affected: Pod[]): ReactElement | false =>
    affected.length > 0 && (
      <Checkbox
        label={<Text>{`${text}: ${affected.map(keyOfObject).join(', ')}`}</Text>}
        value={options[option]}
        onChange={(value) => setOptions({ ...options, [option]: value })}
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
      run={() => onStart(options)}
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

function DrainProgress({ node, options, onClose }: Props & { options: DrainOptions }): ReactElement {
  const [evictions, setEvictions] = useState<readonly Eviction[]>([]);
  const [outcome, setOutcome] = useState<{ error?: unknown }>();
  useEffect(() => {
    const run = new AbortController();
    drain(node, options, setEvictions, run.signal).then(
      () => setOutcome({}),
      (error: unknown) => setOutcome({ error }),
    );
    return () => run.abort();
  }, [node, options]);
  const evicted = evictions.filter(({ state }) => state === 'evicted').length;
  const left = evictions.length - evicted;
  return (
    <Dialog
      title={`Drain ${node}`}
      onClose={onClose}
      footer={
        <Button variant={outcome && 'primary'} onClick={onClose} data-autofocus>
          {outcome ? 'Done' : 'Stop draining'}
        </Button>
      }
    >
      {!outcome && <p className="secondary">Keep this dialog open. If you stop, the node stays cordoned.</p>}
      {outcome?.error !== undefined && <ErrorNotice title="The drain stopped" error={outcome.error} />}
      {outcome && !outcome.error && left > 0 && (
        <Notice tone="error" title={`${plural(left, 'pod')} could not be evicted`} />
      )}
      {outcome && !outcome.error && left === 0 && (
        <Notice tone="ok" title="The node is drained">
          Uncordon it when it should run pods again.
        </Notice>
      )}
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
