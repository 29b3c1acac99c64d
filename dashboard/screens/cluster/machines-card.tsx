import { type ReactElement, useState } from 'react';
import { aboutMachine, type LossVerdict } from '../../../schemas/fleet/fleet-health.js';
import type { MachineList, MachineSummary } from '../../../schemas/fleet/machine-summary.js';
import type { Live } from '../../data/live.js';
import { Age } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { SearchInput } from '../../ui/inputs.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { Status, type Tone } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';

const PAGE_ROWS = 50;
const ROLES: Readonly<Record<MachineSummary['role'], string>> = {
  control: 'Control plane',
  'non-voting': 'Control plane, non-voting',
  pods: 'Worker',
};

const known = (text: string | undefined): string => (!text || text === '<unknown>' ? '–' : text);

function nodeStateOf({ node, isOutdated }: MachineSummary): ReactElement {
  if (node === '<none>') return <Status tone="warning">Not registered</Status>;
  if (node === 'Ready' && isOutdated) return <Status tone="error">Outdated</Status>;
  return <Status tone={node === 'Ready' ? 'ok' : 'error'}>{node}</Status>;
}

const columns: readonly Column<MachineSummary>[] = [
  { header: 'Name', cell: ({ name }) => name },
  { header: 'Node', cell: nodeStateOf },
  { header: 'Role', cell: ({ role }) => ROLES[role] },
  { header: 'Address', wide: true, cell: ({ address }) => known(address) },
  { header: 'Site', wide: true, cell: ({ site }) => known(site) },
  { header: 'Version', wide: true, cell: ({ version }) => known(version) },
  { header: 'Joined', wide: true, align: 'right', cell: ({ since }) => <Age time={since} ago /> },
];

const VERDICTS: Readonly<Record<LossVerdict, readonly [Tone, string]>> = {
  safe: ['ok', 'Safe'],
  unsafe: ['error', 'Unsafe'],
  unknown: ['warning', 'Unknown'],
};

/** The last response stays on the screen while the API is down, but its verdicts no longer hold. */
function withLossColumn(isOutdated: boolean): readonly Column<MachineSummary>[] {
  const cell = ({ loss }: MachineSummary): ReactElement => {
    const [tone, word] = VERDICTS[loss && !isOutdated ? loss.verdict : 'unknown'];
    return <Status tone={tone}>{word}</Status>;
  };
  return columns.toSpliced(2, 0, { header: 'Switching off', cell });
}

function LossReasons({ machines }: MachineList): ReactElement {
  const reasons = machines.flatMap(({ name, loss }) => loss?.reasons.map((text) => aboutMachine(name, text)) ?? []);
  if (reasons.length === 0) return <>The API keeps working without any one of these machines.</>;
  return <Text>{`Do not switch off a machine that is not safe: ${[...new Set(reasons)].join('; ')}.`}</Text>;
}

export function MachinesCard({ machines: { data, error } }: { machines: Live<MachineList> }): ReactElement {
  const [{ search, offset }, setView] = useState({ search: '', offset: 0 });
  const matches = ({ name, node, role, address, site = '', version }: MachineSummary): boolean =>
    [name, node, ROLES[role], address, site, version].join(' ').toLowerCase().includes(search.trim().toLowerCase());
  const rows = data?.machines.filter(matches) ?? [];
  const empty = data?.machines.length ? (
    <Empty icon="search" title="No machine matches" />
  ) : (
    <Empty icon="cluster" title="No machines have joined">
      Machines are listed in a cluster that was created with <code>troupe init</code>.
    </Empty>
  );
  const filter = (
    <SearchInput label="Filter machines" value={search} onChange={(text) => setView({ search: text, offset: 0 })} />
  );
  const hasVerdicts = data?.machines.some(({ loss }) => loss) === true;
  return (
    <Card
      flush
      title="Machines"
      description={data && hasVerdicts && !error && <LossReasons machines={data.machines} />}
      actions={data && data.machines.length > 0 && filter}
    >
      {!data && (error ? <ErrorState error={error} /> : <Loading />)}
      {data && (
        <Table
          label="List of machines"
          columns={hasVerdicts ? withLossColumn(error !== undefined) : columns}
          rows={rows.slice(offset, offset + PAGE_ROWS)}
          rowKey={({ name }) => name}
          empty={empty}
        />
      )}
      <Pager
        label="machines"
        offset={offset}
        size={PAGE_ROWS}
        total={rows.length}
        onChange={(next) => setView({ search, offset: next })}
      />
    </Card>
  );
}
