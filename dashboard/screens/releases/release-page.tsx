/** One release: its state and objects, its values, and its history. */
import { type ReactElement, useState } from 'react';
import type { ReleaseName } from '../../../schemas/helm/helm-chart.js';
import { useQueryParam } from '../../shell/url-state.js';
import { LinkButton } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { Page } from '../../ui/page.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { Tabs } from '../../ui/tabs.js';
import { type Release, statusOfRelease } from './release.js';
import { ReleaseHistory } from './release-history.js';
import { ReleaseOverview } from './release-overview.js';
import { RollbackButton, RollbackNotice } from './release-rollback.js';
import { ReleaseValues } from './release-values.js';
import { type Releases, useReleases } from './use-releases.js';

const TABS = [
  { id: 'overview', label: 'Overview' },
  { id: 'values', label: 'Values' },
  { id: 'history', label: 'History' },
] as const;
const BREADCRUMB = [{ label: 'Releases', href: '/releases' }];

export function ReleasePage({ namespace, name }: ReleaseName): ReactElement {
  const { data, error, isLoading } = useReleases([namespace], name);
  if (data?.items[0]) return <ReleaseTabs release={data.items[0]} list={data} />;
  const missing = (
    <Empty icon="search" title="No such release" action={<LinkButton href="/releases">All releases</LinkButton>}>
      It may have been uninstalled.
    </Empty>
  );
  return (
    <Page title={name} breadcrumb={BREADCRUMB}>
      <Card>{error ? <ErrorState error={error} /> : isLoading ? <Loading /> : missing}</Card>
    </Page>
  );
}

function ReleaseTabs({ release, list }: { release: Release; list: Releases }): ReactElement {
  const { namespace, name, revisions } = release;
  const [tabText, setTab] = useQueryParam('tab', 'overview');
  const tab = TABS.find(({ id }) => id === tabText)?.id ?? 'overview';
  // As with a Secret, a change hides the values again.
  const [revealedAt, setRevealedAt] = useState('');
  const isRevealed = revealedAt === revisions[0]?.secret.uid;
  const reveal = { isRevealed, toggle: () => setRevealedAt(isRevealed ? '' : revisions[0]!.secret.uid) };
  const { tone, text } = statusOfRelease(release);
  const withoutRevisions = (
    <Card>
      {list.secretsError ? (
        <ErrorState error={list.secretsError} />
      ) : (
        <Empty title="No revisions yet">Helm has not installed the chart. The overview shows why.</Empty>
      )}
    </Card>
  );
  return (
    <Page
      title={name}
      breadcrumb={[...BREADCRUMB, { label: namespace, href: `/releases?filter=${namespace}/` }]}
      status={<Status tone={tone}>{text}</Status>}
      actions={revisions.length > 0 && <RollbackButton release={release} />}
    >
      {list.isTruncated && <Notice tone="warning">Not all revisions are listed, so the newest may be missing.</Notice>}
      <RollbackNotice release={release} />
      <Tabs label="Release" tabs={TABS} value={tab} onChange={setTab}>
        {tab === 'overview' ? (
          <ReleaseOverview release={release} />
        ) : revisions.length === 0 ? (
          withoutRevisions
        ) : tab === 'values' ? (
          <ReleaseValues release={release} reveal={reveal} />
        ) : (
          <ReleaseHistory release={release} reveal={reveal} />
        )}
      </Tabs>
    </Page>
  );
}
