import type { ReactElement } from 'react';
import { containsLabels, selectorText } from '../../schemas/meta/label-selector.js';
import type { Service } from '../../schemas/meta/object.js';
import type { Target } from '../actions/target.js';
import { resources, typeOf } from '../data/resource.js';
import { useList } from '../data/use-list.js';
import { useHasMemberPods } from '../data/use-user-namespaces.js';
import { useWindow, type WindowQuery } from '../data/use-window.js';
import { ObjectLink, refOf } from '../shell/details.js';
import { Facts } from '../ui/facts.js';
import { Status } from '../ui/status.js';
import { Text } from '../ui/text.js';
import { type Reference, referencesOf } from './references.js';
import { Section } from './section.js';
import { toneOf } from './use-printed.js';

const PODS_SHOWN = 12;

/** The selector of the pods that belong to the object, if its kind has one. */
export function podSelectorOf({ kind, object: { metadata, spec } }: Target): Partial<WindowQuery> | undefined {
  if (kind.type === 'nodes') return { fieldSelector: `spec.nodeName=${metadata.name}` };
  const hasPlainSelector = kind.type === 'services' || kind.type === 'replicationcontrollers';
  if (!hasPlainSelector && !['apps', 'batch', 'policy'].includes(kind.group)) return undefined;
  const labelSelector = selectorText(hasPlainSelector ? { matchLabels: spec?.selector } : spec?.selector);
  return labelSelector ? { labelSelector, namespaces: [metadata.namespace!] } : undefined;
}

export function PodList({ target }: { target: Target }): ReactElement | null {
  const selector = podSelectorOf(target);
  const { data, error } = useWindow(
    selector && { ...selector, resource: resources.pods, sortBy: 'Health', limit: PODS_SHOWN },
  );
  const isInMembers = useHasMemberPods([target.object.metadata.namespace ?? '']);
  if (!selector) return null;
  const count =
    data &&
    data.total > data.rows.length &&
    `${data.rows.length} of ${data.total.toLocaleString('en')}, least healthy first`;
  return (
    <Section title="Pods" aside={<span className="muted small">{count}</span>}>
      {error && (
        <p className="muted">
          <Text>{error.message}</Text>
        </p>
      )}
      {data?.total === 0 && <p className="muted">{isInMembers ? 'Pods in members are not listed.' : 'No pods.'}</p>}
      <ul className="details-list">
        {data?.rows.map(({ uid, key, namespace, name, status, health }) => (
          <li key={uid} className="details-pod">
            <ObjectLink className="link truncate" to={{ resource: 'pods', namespace, name }}>
              <Text>{selector.namespaces ? name : key}</Text>
            </ObjectLink>
            <Status tone={toneOf(health)}>
              <Text>{status}</Text>
            </Status>
          </li>
        ))}
      </ul>
    </Section>
  );
}

function useRelations(target: Target): Reference[] {
  const { kind, object } = target;
  const { namespace, uid, ownerReferences = [] } = object.metadata;
  const podLabels =
    kind.type === 'pods'
      ? object.metadata.labels
      : kind.group === 'apps'
        ? object['spec']?.template?.metadata?.labels
        : undefined;
  const owned = { 'deployments.apps': resources.replicaSets, 'cronjobs.batch': resources.jobs }[kind.type];
  const children =
    useList(owned, { namespace, labelSelector: podSelectorOf(target)?.labelSelector, metadataOnly: true }).data
      ?.items ?? [];
  const services = useList<Service>(podLabels && resources.services, { namespace }).data?.items ?? [];
  const selectsPods = ({ spec }: Service): boolean =>
    Object.keys(spec?.selector ?? {}).length > 0 && containsLabels(spec?.selector, podLabels);
  return [
    ...ownerReferences.map((owner) => ({ label: `Owner (${owner.kind})`, to: refOf({ ...owner, namespace }) })),
    ...children
      .filter(({ metadata }) => metadata.ownerReferences?.some((owner) => owner.uid === uid))
      .map(({ metadata: { name } }) => ({
        label: owned === resources.jobs ? 'Jobs' : 'ReplicaSets',
        to: { resource: typeOf(owned!), namespace, name },
      })),
    ...services
      .filter(selectsPods)
      .map(({ metadata: { name } }) => ({ label: 'Services', to: { resource: 'services', namespace, name } })),
    ...referencesOf(object),
  ];
}

export function Relations({ target }: { target: Target }): ReactElement | null {
  const groups = [...Map.groupBy(useRelations(target), ({ label }) => label)];
  if (groups.length === 0) return null;
  return (
    <Section title="Relations">
      <Facts
        items={groups.map(([label, references]) => [
          label,
          <ul key={label} className="details-list">
            {references.map(({ to }, index) => (
              <li key={index}>
                <ObjectLink className="link" to={to} />
              </li>
            ))}
          </ul>,
        ])}
      />
    </Section>
  );
}
