/** The panel beside the map: a list of pods to choose from, or the auction of the chosen one. */
import { type ReactElement, useEffect, useRef, useState } from 'react';
import { splitKey } from '../../../schemas/meta/object.js';
import { resources } from '../../data/resource.js';
import { useWindow } from '../../data/use-window.js';
import { openDetails } from '../../shell/details.js';
import { useNamespaces } from '../../shell/namespaces.js';
import { setQueryParams } from '../../shell/url-state.js';
import { Button, IconButton } from '../../ui/button.js';
import { Card } from '../../ui/card.js';
import { SearchInput } from '../../ui/inputs.js';
import { Pager } from '../../ui/pager.js';
import { Empty, ErrorState, Loading } from '../../ui/states.js';
import { Status } from '../../ui/status.js';
import { Text } from '../../ui/text.js';
import { Auction } from './auction.js';
import { toneOf } from './map-model.js';
import { selectPod } from './map-selection.js';

const PAGE_ROWS = 12;

export function MapPanel({
  pod,
  node,
  mayReadNodes,
}: {
  pod: string;
  node: string;
  mayReadNodes: boolean;
}): ReactElement {
  const panel = useRef<HTMLDivElement>(null);
  const selection = `${node} ${pod}`;
  const shown = useRef(selection);
  useEffect(() => {
    // The control that changed the selection may be gone, or far from the panel.
    if (shown.current !== selection) panel.current?.focus();
    shown.current = selection;
  }, [selection]);
  const { namespace = 'default', name } = splitKey(pod);
  const actions = (resource: 'pods' | 'nodes') => (
    <>
      {(pod || mayReadNodes) && (
        <Button
          size="small"
          onClick={() => openDetails(pod ? { resource, namespace, name } : { resource, name: node })}
        >
          Details
        </Button>
      )}
      <IconButton
        size="small"
        icon="close"
        label={pod ? 'Close auction' : 'Show all pods'}
        onClick={() => setQueryParams(pod ? { pod: '' } : { node: '' })}
      />
    </>
  );
  return (
    <div ref={panel} className="map-panel" tabIndex={-1} data-has-selection={Boolean(pod || node)}>
      {pod ? (
        <Card title="Auction" description={<Text>{pod}</Text>} actions={actions('pods')}>
          <Auction namespace={namespace} name={name} />
        </Card>
      ) : (
        <Card
          flush
          title={
            node ? (
              <>
                Pods on <Text>{node}</Text>
              </>
            ) : (
              'Pods'
            )
          }
          description="Choose a pod to see its auction."
          actions={node && actions('nodes')}
        >
          <PodChoices key={node} node={node} />
        </Card>
      )}
    </div>
  );
}

function PodChoices({ node }: { node: string }): ReactElement {
  const [{ search, offset }, setView] = useState({ search: '', offset: 0 });
  const fieldSelector = node ? `spec.nodeName=${node.replaceAll(/[\\,=]/g, '\\$&')}` : undefined;
  const { data, error } = useWindow({
    resource: resources.pods,
    namespaces: useNamespaces(),
    fieldSelector,
    search,
    offset,
    sortBy: 'Health',
    limit: PAGE_ROWS,
  });
  const clear = <Button onClick={() => setView({ search: '', offset: 0 })}>Clear search</Button>;
  return (
    <>
      <div className="map-search">
        <SearchInput label="Find a pod" value={search} onChange={(text) => setView({ search: text, offset: 0 })} />
      </div>
      {!data && (error ? <ErrorState error={error} /> : <Loading />)}
      {data?.total === 0 && <Empty title={search ? 'No pod matches' : 'No pods'} action={search && clear} />}
      <ul className="map-pods">
        {data?.rows.map(({ key, namespace, name, status, health }) => (
          <li key={key}>
            <button type="button" onClick={() => selectPod(key)}>
              <span className="truncate spacer">
                <span className="muted">{namespace}/</span>
                <Text>{name}</Text>
              </span>
              <span className="small secondary">
                <Status tone={toneOf(health)}>
                  <Text>{status}</Text>
                </Status>
              </span>
            </button>
          </li>
        ))}
      </ul>
      <Pager
        label="pods"
        offset={offset}
        size={PAGE_ROWS}
        total={data?.total ?? 0}
        onChange={(next) => setView({ search, offset: next })}
      />
    </>
  );
}
