/** Links to the common kinds, and a searchable dialog with all of them. */
import { type ReactElement, useState } from 'react';
import { Link, useLocation } from 'wouter';
import { findKind, type Kind, refreshDiscovery, useDiscovery } from '../../data/use-discovery.js';
import { showDialog } from '../../shell/dialogs.js';
import { Button } from '../../ui/button.js';
import { Dialog } from '../../ui/dialog.js';
import { TextInput } from '../../ui/inputs.js';
import { Empty } from '../../ui/states.js';
import { Text } from '../../ui/text.js';

const COMMON = [
  'pods',
  'deployments.apps',
  'statefulsets.apps',
  'daemonsets.apps',
  'jobs.batch',
  'services',
  'ingresses.networking.k8s.io',
  'configmaps',
  'secrets',
  'nodes',
];

/** `NetworkPolicies`: the plural, with the kind's capitals. */
export function titleOf({ kind, plural }: Kind): string {
  let shared = 0;
  while (shared < kind.length && kind[shared]!.toLowerCase() === plural[shared]) shared++;
  return shared < kind.length - 2 ? kind : kind.slice(0, shared) + plural.slice(shared);
}

const hrefOf = ({ type }: Kind): string => `/resources/${type}`;

export function KindBar({ current }: { current: Kind | undefined }): ReactElement {
  const kinds = useDiscovery().data ?? [];
  const common = COMMON.flatMap((type) => findKind(kinds, type) ?? []);
  const shown = current && !common.includes(current) ? [current, ...common] : common;
  const pick = (): void => {
    refreshDiscovery();
    showDialog((close) => <KindDialog onClose={close} />);
  };
  return (
    <nav className="resources-kinds" aria-label="Kinds">
      <div className="resources-kind-links">
        {shown.map((kind) => (
          <Link
            key={kind.type}
            href={hrefOf(kind)}
            className="tab"
            aria-current={kind === current ? 'page' : undefined}
          >
            <Text>{titleOf(kind)}</Text>
          </Link>
        ))}
      </div>
      <Button variant="ghost" size="small" icon="search" onClick={pick}>
        All kinds
      </Button>
    </nav>
  );
}

function KindDialog({ onClose }: { onClose: () => void }): ReactElement {
  const [text, setText] = useState('');
  const [, navigate] = useLocation();
  const listable = useDiscovery().data?.filter(({ verbs }) => verbs.includes('list')) ?? [];
  const wanted = text.trim().toLowerCase();
  const found = listable.filter(({ type, singular, shortNames }) =>
    [type, singular, ...shortNames].some((name) => name.includes(wanted)),
  );
  const best = wanted ? (findKind(listable, wanted) ?? found[0]) : undefined;
  return (
    <Dialog title="All kinds" size="wide" onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          if (!best) return;
          onClose();
          navigate(hrefOf(best));
        }}
      >
        <TextInput
          label="Find a kind"
          placeholder="Name, short name or API group"
          style={{ width: '100%' }}
          value={text}
          onChange={setText}
          data-autofocus
        />
      </form>
      <div className="resources-groups">
        {found.length === 0 && <Empty icon="search" title="No kind matches" />}
        {[...Map.groupBy(found, ({ group }) => group)].map(([group, kinds]) => (
          <div key={group}>
            <h3>
              <Text>{group || 'core'}</Text>
            </h3>
            <ul>
              {kinds.map((kind) => (
                <li key={kind.type}>
                  <Link href={hrefOf(kind)} data-best={kind === best || undefined} onClick={onClose}>
                    <span className="truncate">
                      <Text>{titleOf(kind)}</Text>
                    </span>
                    <span className="muted small">
                      <Text>{kind.shortNames[0]}</Text>
                    </span>
                  </Link>
                </li>
              ))}
            </ul>
          </div>
        ))}
      </div>
    </Dialog>
  );
}
