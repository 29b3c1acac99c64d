import './details.css';
import { type ReactElement, useEffect, useRef } from 'react';
import { objectStatus } from '../../health/object-status.js';
import { ObjectActions } from '../actions/object-actions.js';
import { permissionTo, type Target, useTarget } from '../actions/target.js';
import { useBlocker } from '../actions/action-button.js';
import { useKind } from '../data/use-discovery.js';
import { UsageCharts, type UsageTarget } from '../screens/charts/usage-charts.js';
import { Boundary } from '../shell/boundary.js';
import { closeDetails, type ObjectRef } from '../shell/details.js';
import { openEditor } from '../shell/editor.js';
import { lazyComponent } from '../shell/screens.js';
import { useShortcut } from '../shell/shortcuts.js';
import { useQueryParam } from '../shell/url-state.js';
import { IconButton } from '../ui/button.js';
import { ErrorState, Loading } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Tabs } from '../ui/tabs.js';
import { Text } from '../ui/text.js';
import { toast } from '../ui/toast.js';
import { EventList, useEventsOf } from './event-list.js';
import { PodButtons } from './pod-buttons.js';
import { podSelectorOf } from './relations.js';
import { Summary } from './summary.js';
import { toneOf, usePrinted } from './use-printed.js';

const YamlView = lazyComponent(async () => (await import('./yaml-view.js')).YamlView);

/** Takes the focus when it opens, and returns it when it closes. */
export function DetailsPanel({ target: ref }: { target: ObjectRef }): ReactElement {
  const { data: target, error } = useTarget(ref);
  const { data: kind } = useKind(ref.resource);
  const panel = useRef<HTMLElement>(null);
  useShortcut('Escape', 'Close the details', closeDetails);
  useEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    panel.current?.focus({ preventScroll: true });
    return () => {
      if (document.activeElement === document.body) opener?.focus({ preventScroll: true });
    };
  }, []);
  return (
    <aside ref={panel} className="details" aria-label="Details" tabIndex={-1}>
      <div className="details-header">
        <div className="details-title">
          <p className="muted small">
            <Text>{kind?.kind ?? ref.resource}</Text>
            {kind?.namespaced && (
              <>
                {' '}
                in <Text>{ref.namespace}</Text>
              </>
            )}
          </p>
          <div className="row">
            <h2>
              <Text>{ref.name}</Text>
            </h2>
            {target && <TargetStatus target={target} />}
          </div>
        </div>
        <IconButton icon="close" label="Close details" onClick={closeDetails} />
      </div>
      {target ? <Content target={target} objectRef={ref} /> : error ? <ErrorState error={error} /> : <Loading />}
    </aside>
  );
}

function TargetStatus({ target }: { target: Target }): ReactElement | null {
  const printed = usePrinted(target);
  const { status, health } = objectStatus(target.kind.type, target.object, printed?.get('Status') ?? '');
  return printed && status ? (
    <Status tone={toneOf(health)}>
      <Text>{status}</Text>
    </Status>
  ) : null;
}

function usageTargetOf(target: Target): UsageTarget | undefined {
  const { name, namespace = '' } = target.object.metadata;
  if (target.kind.type === 'nodes') return { node: name };
  if (target.kind.type === 'pods') return { namespace, pod: name };
  const labelSelector = podSelectorOf(target)?.labelSelector;
  return labelSelector ? { namespace, labelSelector } : undefined;
}

function Content({ target, objectRef }: { target: Target; objectRef: ObjectRef }): ReactElement {
  const [chosen, setTab] = useQueryParam('details-tab', 'summary');
  const events = useEventsOf(target);
  const editBlocker = useBlocker(permissionTo('patch', target));
  useShortcut('e', 'Edit the object', () => (editBlocker ? toast(editBlocker, 'warning') : openEditor(objectRef)));
  const usage = usageTargetOf(target);
  const tabs = [
    { id: 'summary', label: 'Summary' },
    { id: 'events', label: 'Events', count: events.data?.items.length || undefined },
    ...(usage ? [{ id: 'metrics', label: 'Metrics' }] : []),
    { id: 'yaml', label: 'YAML' },
  ];
  const tab = tabs.some(({ id }) => id === chosen) ? chosen : 'summary';
  return (
    <>
      <div className="row details-actions">
        <PodButtons target={target} />
        <ObjectActions target={objectRef} size="small" onDeleted={closeDetails} />
      </div>
      <Tabs label="Views of the object" tabs={tabs} value={tab} onChange={setTab} fill>
        <Boundary key={tab}>
          {tab === 'summary' && <Summary target={target} />}
          {tab === 'events' && <EventList events={events} />}
          {tab === 'metrics' && (
            <div className="details-section">
              <UsageCharts target={usage!} />
            </div>
          )}
          {tab === 'yaml' && <YamlView target={target} />}
        </Boundary>
      </Tabs>
    </>
  );
}
