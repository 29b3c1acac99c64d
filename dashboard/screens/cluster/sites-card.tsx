/** Whether each Site would survive the loss of each of its nodes, with those that would not first. */
import type { ReactElement } from 'react';
import { type NodeLoss, type Site, siteSettings } from '../../../schemas/sites/site.js';
import type { Resource } from '../../data/resource.js';
import { useBundledList } from '../../data/use-bundled-list.js';
import { Status } from '../../ui/status.js';
import type { Column } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { PagedCard } from '../paged-card.js';

const SITES: Resource = { group: 'troupe.dev', version: 'v1', plural: 'sites' };
const LIST_MAX = 5_000;

const healingOf = ({ metadata, spec }: Site) => siteSettings(metadata.name, spec).healing;
const lossesOf = (site: Site): readonly NodeLoss[] => (healingOf(site) && site.status?.nodeLoss) ?? [];

function Survival({ site }: { site: Site }): ReactElement {
  const losses = lossesOf(site);
  if (losses.length === 0)
    return <span className="secondary">{healingOf(site) ? 'No nodes yet' : 'Healing is off'}</span>;
  return (
    <>
      {losses.map(({ node, survives, reasons = [] }) => (
        <div key={node}>
          <Status tone={survives ? 'ok' : 'warning'}>
            <Text>{`${survives ? 'Survives without' : 'Needs'} ${node}`}</Text>
          </Status>
          {reasons.map((reason) => (
            <div key={reason} className="site-reason secondary wrap">
              <Text>{reason}</Text>
            </div>
          ))}
        </div>
      ))}
    </>
  );
}

const columns: readonly Column<Site>[] = [
  { header: 'Name', width: '25%', cell: ({ metadata }) => metadata.name },
  { header: 'Address', wide: true, cell: (site) => healingOf(site)?.address ?? '–' },
  { header: 'Loss of a node', cell: (site) => <Survival site={site} /> },
];

export function SitesCard(): ReactElement | null {
  const sites = useBundledList<Site>(SITES, { limit: LIST_MAX });
  if (!sites.data?.items.length) return null;
  return (
    <PagedCard
      title="Sites"
      list={sites}
      columns={columns}
      rowKey={({ metadata }) => metadata.name}
      textOf={(site) =>
        [site.metadata.name, ...lossesOf(site).flatMap(({ node, reasons = [] }) => [node, ...reasons])].join(' ')
      }
      isTroubled={(site) => lossesOf(site).some(({ survives }) => !survives)}
      empty={null}
    />
  );
}
