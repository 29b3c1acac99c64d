import type { ReactElement } from 'react';
import { type CertificateStatus, needsAttention } from '../../../schemas/findings/certificate-status.js';
import type { FindingList } from '../../../schemas/findings/finding-list.js';
import type { MachineList } from '../../../schemas/fleet/machine-summary.js';
import { resources } from '../../data/resource.js';
import { useJson } from '../../data/use-json.js';
import { useWindow } from '../../data/use-window.js';
import { Card, Stat, Stats } from '../../ui/card.js';
import { Page } from '../../ui/page.js';
import { ErrorState, Loading } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { plural, Text } from '../../ui/text.js';
import { FindingRows } from './finding-rows.js';
import { MachinesCard } from './machines-card.js';
import { SitesCard } from './sites-card.js';
import './cluster.css';

const MACHINES_MS = 15_000;
/** The server reads all roles and bindings for each request. */
const FINDINGS_MS = 60_000;

function Expiry({ certificate }: { certificate: CertificateStatus }): ReactElement {
  const { daysLeft = 0, problem } = certificate;
  const tone = problem || daysLeft < 0 ? 'error' : needsAttention(certificate) ? 'warning' : 'ok';
  return (
    <Status tone={tone}>
      <Text>{problem ?? (daysLeft < 0 ? 'Expired' : `${plural(daysLeft, 'day')} left`)}</Text>
    </Status>
  );
}

const certificateColumns: readonly Column<CertificateStatus>[] = [
  { header: 'Certificate', cell: ({ what }) => what },
  { header: 'Status', cell: (certificate) => <Expiry certificate={certificate} /> },
  { header: 'Expires', cell: ({ ends }) => <time>{ends?.slice(0, 10)}</time> },
  {
    header: 'Renewed by',
    wide: true,
    cell: ({ renewedBy }) => (
      <span className="secondary">
        <Text>{renewedBy}</Text>
      </span>
    ),
  },
];

export function ClusterScreen(): ReactElement {
  const version = useJson<{ readonly gitVersion: string }>('/version').data?.gitVersion;
  const [kubernetes, troupe] = version?.split('+troupe.') ?? [];
  const nodes = useWindow({ resource: resources.nodes, limit: 0 }).data;
  const machines = useJson<MachineList>('/troupe/v1/machines', { everyMs: MACHINES_MS });
  const { data, error, refresh } = useJson<FindingList>('/troupe/v1/findings', { everyMs: FINDINGS_MS });
  const notReady = nodes?.counts?.reduce((sum, { health, count }) => sum + (health === 'error' ? count : 0), 0) ?? 0;
  const open = data?.findings.filter(({ verdict }) => verdict !== 'ok') ?? [];
  const soonest = data && Math.min(...data.certificates.map(({ daysLeft = 0 }) => daysLeft));
  return (
    <Page title="Cluster" description="Machines, certificates and security checks.">
      <Stats>
        <Stat
          label="Troupe version"
          value={<Text>{troupe ?? '–'}</Text>}
          detail={
            kubernetes && (
              <>
                Kubernetes API <Text>{kubernetes}</Text>
              </>
            )
          }
        />
        {nodes && (
          <Stat
            label="Nodes ready"
            value={
              <span>
                {nodes.total - notReady}
                <span className="figure-total"> / {nodes.total}</span>
              </span>
            }
            tone={notReady > 0 ? 'error' : undefined}
            href="/map"
          />
        )}
        {data && (
          <Stat
            label="Checks to review"
            value={open.length}
            detail={`of ${plural(data.findings.length, 'check')}`}
            tone={open.some(({ verdict }) => verdict === 'bad') ? 'error' : undefined}
          />
        )}
        {data && (
          <Stat
            label="Next certificate expiry"
            value={plural(soonest ?? 0, 'day')}
            detail="Renewal is automatic"
            tone={data.certificates.some(needsAttention) ? 'warning' : undefined}
          />
        )}
      </Stats>
      <Card
        flush
        title="Security checks"
        description={
          <>
            <code>troupe doctor</code> also checks files, processes and connections.
          </>
        }
      >
        {data ? (
          <FindingRows findings={data.findings} />
        ) : error ? (
          <ErrorState error={error} retry={refresh} />
        ) : (
          <Loading />
        )}
      </Card>
      {data && (
        <Card
          flush
          title="Certificates"
          description={
            <>
              <code>troupe certs</code> also checks those of the other servers and of your kubeconfig.
            </>
          }
        >
          <Table
            label="List of certificates"
            columns={certificateColumns}
            rows={data.certificates}
            rowKey={(_, index) => index}
          />
        </Card>
      )}
      <SitesCard />
      <MachinesCard machines={machines} />
    </Page>
  );
}
