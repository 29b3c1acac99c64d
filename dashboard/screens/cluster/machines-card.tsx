import { type ReactElement, useState } from 'react';
import type { MachineList, MachineSummary } from '../../../schemas/fleet/machine-summary.js';
import type { Live } from '../../data/live.js';
import { Age } from '../../ui/age.js';
import { Card } from '../../ui/card.js';
import { SearchInput } from '../../ui/inputs.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';

const PAGE_ROWS = 50;
const ROLES: Readonly<Record<MachineSummary['role'], string>> = {
  control: 'Control plane',
  'non-voting': 'Control plane, non-voting',
  pods: 'Worker',
};

const known = (text: string | undefined): string => (!text || text === '<unknown>' ? '–' : text);

const columns: readonly Column<MachineSummary>[] = [
  { header: 'Name', cell: ({ name }) => name },
  {
    header: 'Node',
    cell: ({ node }) =>
      node === '<none>' ? (
        <Status tone="warning">Not registered</Status>
      ) : (
        <Status tone={node === 'Ready' ? 'ok' : 'error'}>{node}</Status>
      ),
  },
  { header: 'Role', cell: ({ role }) => ROLES[role] },
  { header: 'Address', wide: true, cell: ({ address }) => known(address) },
  { header: 'Site', wide: true, cell: ({ site }) => known(site) },
  { header: 'Version', wide: true, cell: ({ version }) => known(version) },
  { header: 'Joined', wide: true, align: 'right', cell: ({ since }) => <Age time={since} ago /> },
];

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
  return (
    <Card flush title="Machines" actions={data && data.machines.length > 0 && filter}>
      {!data && (error ? <ErrorState error={error} /> : <Loading />)}
      {data && (
        <Table
          label="List of machines"
          columns={columns}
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
