/** What the user may do in one namespace, from a SelfSubjectRulesReview. */
import { type ReactElement, useState } from 'react';
import { request } from '../../api/request.js';
import { useSession } from '../../api/session.js';
import { useLive } from '../../data/live.js';
import { poll } from '../../data/use-json.js';
import { PERMISSION_KEY, useUserNamespaces } from '../../data/use-user-namespaces.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { useQueryParam } from '../../shell/url-state.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { CommandLine } from '../../ui/code.js';
import { Facts } from '../../ui/facts.js';
import { Icon } from '../../ui/icon.js';
import { SearchInput, Select } from '../../ui/inputs.js';
import { Stack } from '../../ui/page.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { type Column, Table } from '../../ui/table.js';
import { Text } from '../../ui/text.js';
import { type ResourceAccess, type Rule, toResourceAccess, VERBS } from './rules.js';

const REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectrulesreviews';
const PAGE_ROWS = 50;

interface Review {
  readonly rows: readonly ResourceAccess[];
  readonly isIncomplete: boolean;
}

async function review(namespace: string): Promise<Review> {
  const body = { apiVersion: 'authorization.k8s.io/v1', kind: 'SelfSubjectRulesReview', spec: { namespace } };
  const { status } = await request<{ status: { resourceRules: readonly Rule[] | null; incomplete: boolean } }>(
    REVIEWS,
    { method: 'POST', changesNothing: true, body },
  );
  return { rows: toResourceAccess(status.resourceRules ?? []), isIncomplete: status.incomplete };
}

const columns: readonly Column<ResourceAccess>[] = [
  {
    header: 'Resource',
    cell: ({ group, resource, names }) => (
      <>
        <span className="access-name">
          <Text>{resource === '*' ? 'All resources' : resource}</Text>
        </span>{' '}
        <span className="muted small">
          <Text>{group === '*' ? 'in all API groups' : group}</Text>
        </span>
        {names.length > 0 && (
          <div className="muted small wrap">
            only <Text>{names.join(', ')}</Text>
          </div>
        )}
      </>
    ),
  },
  ...VERBS.map(
    (verb): Column<ResourceAccess> => ({
      header: verb,
      width: 68,
      cell: ({ verbs }) =>
        verbs.has(verb) || verbs.has('*') ? (
          <span className="access-yes" role="img" aria-label="Allowed">
            <Icon name="check" size={14} />
          </span>
        ) : (
          <span className="muted" role="img" aria-label="Not allowed">
            ·
          </span>
        ),
    }),
  ),
  {
    header: 'Other verbs',
    wide: true,
    cell: ({ verbs }) => (
      <span className="muted">
        <Text>
          {verbs.has('*') ? 'all' : [...verbs].filter((verb) => !VERBS.some((known) => known === verb)).join(', ')}
        </Text>
      </span>
    ),
  },
];

export function MyAccess(): ReactElement {
  const { user } = useSession();
  const [selected, own] = [useNamespaces(), useUserNamespaces()];
  const choices = selected.length > 0 ? selected : (own.data?.namespaces ?? []);
  const [chosen, setChosen] = useQueryParam('in');
  const namespace = [chosen, 'default'].find((name) => choices.includes(name)) ?? choices[0] ?? 'default';
  const [{ search, offset }, setView] = useState({ search: '', offset: 0 });
  const { data, error } = useLive<Review>(
    own.isLoading ? undefined : `${PERMISSION_KEY}rules ${namespace}`,
    (publisher) => poll(publisher, () => review(namespace)),
  );
  const wanted = search.trim().toLowerCase();
  const rows =
    data?.rows.filter(({ group, resource }) => resource === '*' || `${resource}.${group}`.includes(wanted)) ?? [];
  const filters = (
    <>
      {choices.length > 1 && (
        <Select label="Namespace to check" value={namespace} onChange={setChosen} options={choices} />
      )}
      <SearchInput label="Filter resources" value={search} onChange={(text) => setView({ search: text, offset: 0 })} />
    </>
  );
  const empty = (
    <Empty
      icon="lock"
      title="You have no permission for such a resource"
      action={<Button onClick={() => setView({ search: '', offset: 0 })}>Clear filter</Button>}
    />
  );
  return (
    <Stack>
      <Card>
        <Facts
          items={[
            ['User', user?.name],
            ['Groups', user?.groups?.join(', ')],
          ]}
        />
      </Card>
      {data?.isIncomplete && (
        <Notice title="You may have more permissions">An authorizer of this cluster cannot list its rules.</Notice>
      )}
      <Card
        flush
        title={`Your permissions in ${namespace}`}
        description="Rules for cluster-scoped resources, such as nodes, apply only if a ClusterRoleBinding grants them."
        actions={filters}
      >
        {!data && (error ? <ErrorState error={error} /> : <Loading />)}
        {data && (
          <Table
            label="Permissions by resource"
            columns={columns}
            rows={rows.slice(offset, offset + PAGE_ROWS)}
            rowKey={(_, index) => index}
            empty={empty}
          />
        )}
        <Pager
          label="resources"
          offset={offset}
          size={PAGE_ROWS}
          total={rows.length}
          onChange={(next) => setView({ search, offset: next })}
        />
      </Card>
      <CommandLine command={`kubectl auth can-i --list -n ${namespace}`} />
    </Stack>
  );
}
