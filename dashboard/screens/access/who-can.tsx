/** The subjects that role bindings allow to perform an action. */
import { type ReactElement, useState } from 'react';
import { useDiscovery } from '../../data/use-discovery.js';
import { ObjectLink } from '../../shell/details.js';
import { setQueryParams, useQueryParam } from '../../shell/url-state.js';
import { Button } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { Checkbox, SearchInput, Select, TextInput } from '../../ui/inputs.js';
import { Stack, Toolbar } from '../../ui/page.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading, Notice } from '../../ui/states.js';
import { Badge } from '../../ui/status.js';
import { type Column, Table } from '../../ui/table.js';
import { plural, Text } from '../../ui/text.js';
import { answers, parseQuestion } from './question.js';
import { VERBS } from './rules.js';
import { type Grant, useGrants } from './use-grants.js';
import { useReviewedGrants } from './use-reviewed-grants.js';

const PAGE_ROWS = 50;

const subjectText = ({ subject: { kind, namespace, name } }: Grant): string =>
  kind === 'ServiceAccount' ? `${namespace}/${name}` : name;

export function WhoCan(): ReactElement {
  const [verb, setVerb] = useQueryParam('verb');
  const [resource, setResource] = useQueryParam('resource');
  const [search, setSearch] = useQueryParam('filter');
  const [builtIn, setBuiltIn] = useQueryParam('built-in');
  const [wanted, setOffset] = useState(0);
  const kinds = useDiscovery().data;
  const { data, error } = useGrants();
  const allRules = data?.grants.flatMap(({ rules = [] }) => rules) ?? [];
  const action = parseQuestion(verb, resource, kinds ?? [], allRules);
  const reviewOf = useReviewedGrants(data?.missing.length ? data.grants : [], action);
  if (!data) return <Card>{error ? <ErrorState error={error} /> : <Loading />}</Card>;

  const verbs = new Set([...VERBS, ...allRules.flatMap((rule) => rule.verbs ?? []).sort(), verb || 'get']);
  const isAsked = action.verb !== '' || action.resource !== '';
  const rulesFor = ({ rules = [] }: Grant) => rules.filter((rule) => answers(rule, action));
  // A RoleBinding grants nothing on cluster-scoped resources, except on its own Namespace.
  const applies = ({ binding }: Grant) =>
    !binding.namespace || action.kind?.namespaced !== false || action.kind.type === 'namespaces';
  const mayAllow = (grant: Grant) =>
    applies(grant) && (grant.rules ? rulesFor(grant).length > 0 : data.missing.length > 0 && reviewOf(grant) !== false);
  const matching = data.grants.filter(
    (grant) =>
      (!isAsked || mayAllow(grant)) &&
      `${subjectText(grant)} ${grant.role.name}`.toLowerCase().includes(search.trim().toLowerCase()),
  );
  const rows = builtIn ? matching : matching.filter(({ isBuiltIn }) => !isBuiltIn);
  const offset = wanted < rows.length ? wanted : 0;
  const noteOf = (grant: Grant): string | undefined => {
    if (!grant.rules && reviewOf(grant)) return 'subject allowed';
    if (!grant.rules) return data.missing.length > 0 ? 'rules unknown' : 'role not found';
    return isAsked && !action.name && rulesFor(grant).every(({ resourceNames }) => resourceNames?.length)
      ? 'named objects only'
      : undefined;
  };
  const columns: Column<Grant>[] = [
    {
      header: 'Subject',
      cell: (grant) => (
        <span className="access-name wrap">
          <Text>{subjectText(grant)}</Text>
        </span>
      ),
    },
    { header: 'Kind', wide: true, cell: ({ subject }) => subject.kind },
    {
      header: 'Role',
      cell: (grant) => (
        <>
          <ObjectLink to={grant.role} /> {noteOf(grant) && <Badge>{noteOf(grant)}</Badge>}
        </>
      ),
    },
    { header: 'Where', cell: ({ binding }) => binding.namespace ?? 'Whole cluster' },
    { header: 'Binding', wide: true, cell: ({ binding }) => <ObjectLink className="secondary" to={binding} /> },
  ];
  const clear = <Button onClick={() => setQueryParams({ verb: '', resource: '', filter: '' })}>Clear filters</Button>;
  return (
    <Stack>
      <Toolbar>
        <Select label="Verb" value={verb} onChange={setVerb} options={[{ value: '', label: 'Any verb' }, ...verbs]} />
        <TextInput label="Resource" placeholder="Resource, e.g. pods/exec" value={resource} onChange={setResource} />
        <SearchInput label="Filter subjects and roles" value={search} onChange={setSearch} />
        <Checkbox
          label={`Show ${plural(matching.filter(({ isBuiltIn }) => isBuiltIn).length, 'built-in grant')}`}
          value={builtIn !== ''}
          onChange={(isOn) => setBuiltIn(isOn ? '1' : '')}
        />
      </Toolbar>
      {kinds && action.unknownType && (
        <Notice tone="warning" title={<Text>{`The server has no resource type "${action.unknownType}"`}</Text>}>
          Only the grants for all resources are listed. Check the spelling.
        </Notice>
      )}
      {action.kind && action.name && (
        <Notice>
          The list is for the {action.kind.kind} named <Text>{action.name}</Text>.
        </Notice>
      )}
      {data.missing.length > 0 && (
        <Notice title="This list is incomplete">
          Not all {data.missing.join(', ')} could be listed. If a role cannot be read, the server is asked about its
          subject, once you name a resource.
        </Notice>
      )}
      <Card flush>
        <Table
          label="Grants"
          columns={columns}
          rows={rows.slice(offset, offset + PAGE_ROWS)}
          rowKey={(_, index) => index}
          empty={<Empty icon="access" title="No binding matches" action={clear} />}
        />
        <Pager label="grants" offset={offset} size={PAGE_ROWS} total={rows.length} onChange={setOffset} />
      </Card>
      <p className="muted small">The list follows RBAC bindings. Nodes and webhook authorizers can allow more.</p>
    </Stack>
  );
}
