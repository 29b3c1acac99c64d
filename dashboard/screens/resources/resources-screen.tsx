/** `/resources/<type>`: the objects of any kind. */
import './resources.css';
import type { ReactElement } from 'react';
import { useLocation } from 'wouter';
import { ActionButton } from '../../actions/action-button.js';
import { kubectl } from '../../actions/kubectl.js';
import { type Kind, refreshDiscovery, useKind } from '../../data/use-discovery.js';
import { useUserNamespaces } from '../../data/use-user-namespaces.js';
import { openCreate } from '../../shell/editor.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { Page } from '../../ui/page.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { Button } from '../../ui/button.js';
import { KindBar, titleOf } from './kind-picker.js';
import { ResourceList } from './resource-list.js';

export function ResourcesScreen(): ReactElement {
  const name = useLocation()[0].split('/')[2] || 'pods';
  const { data: kind, error, isLoading } = useKind(name);
  const selected = useNamespaces();
  const namespaces = kind?.namespaced ? selected : [];
  const status = kind && <span className="muted small wide-only">{kind.apiVersion}</span>;
  const actions = kind?.verbs.includes('create') && <CreateButton kind={kind} namespaces={namespaces} />;
  return (
    <Page fill title={kind ? titleOf(kind) : 'Resources'} status={status} actions={actions}>
      <KindBar current={kind} />
      {kind ? (
        <ResourceList key={kind.type} kind={kind} namespaces={namespaces} />
      ) : isLoading ? (
        <Loading />
      ) : error ? (
        <ErrorState error={error} retry={refreshDiscovery} />
      ) : (
        <Empty
          icon="search"
          title={`The server has no resource type "${name}"`}
          action={<Button onClick={refreshDiscovery}>Check again</Button>}
        />
      )}
    </Page>
  );
}

function CreateButton({ kind, namespaces }: { kind: Kind; namespaces: readonly string[] }): ReactElement {
  const own = useUserNamespaces().data;
  const namespace = kind.namespaced ? (namespaces[0] ?? (own?.isComplete ? 'default' : own?.namespaces[0])) : undefined;
  return (
    <ActionButton
      icon="plus"
      needs={{ verb: 'create', group: kind.group, resource: kind.plural, namespace }}
      command={kubectl(['create', '-f', 'FILE'], namespace)}
      run={() => openCreate(kind.type)}
    >
      Create
    </ActionButton>
  );
}
