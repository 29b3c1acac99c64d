/** The actions on the selected rows. */
import type { ReactElement } from 'react';
import type { WindowRow } from '../../../schemas/windows/window.js';
import { restartedSpec } from '../../../schemas/workloads/revisions.js';
import { ActionButton } from '../../actions/action-button.js';
import { kubectl } from '../../actions/kubectl.js';
import { confirmDelete } from '../../actions/object-actions.js';
import { FIELD_MANAGER } from '../../actions/target.js';
import { request } from '../../api/request.js';
import { toApiError } from '../../data/live.js';
import { resourcePath } from '../../data/resource.js';
import type { Kind } from '../../data/use-discovery.js';
import { Button } from '../../ui/button.js';
import { plural } from '../../ui/text.js';

interface Props {
  readonly kind: Kind;
  readonly rows: readonly WindowRow[];
  readonly onDone: () => void;
}

const RESTARTABLE = new Set(['deployments.apps', 'statefulsets.apps', 'daemonsets.apps']);

/** Tries all, and throws if any failed. The UID spares a new object that has taken over a name. */
async function patchAll({ kind, rows, onDone }: Props, spec: object): Promise<void> {
  const failures: string[] = [];
  for (const { key, namespace, name, uid } of rows) {
    const path = `${resourcePath(kind, namespace, name)}?fieldManager=${FIELD_MANAGER}`;
    await request(path, { method: 'PATCH', body: { metadata: { uid }, spec } }).catch((error: unknown) =>
      failures.push(`${key}: ${toApiError(error).message}`),
    );
  }
  if (failures.length > 0) throw new Error(`${failures.length} of ${rows.length} were not changed. ${failures[0]}`);
  onDone();
}

export function BulkActions(props: Props): ReactElement {
  const { kind, rows, onDone } = props;
  const byNamespace = [...Map.groupBy(rows, ({ namespace }) => namespace)];
  const needs = (verb: string) =>
    byNamespace.map(([namespace]) => ({ verb, group: kind.group, resource: kind.plural, namespace }));
  const command = (...words: string[]): string =>
    byNamespace
      .map(([namespace, some]) => kubectl([...words, ...some.map(({ name }) => name)], namespace))
      .join(' && ');
  const subject = plural(rows.length, kind.kind);
  const restart = (): Promise<void> => patchAll(props, restartedSpec(new Date().toISOString()));
  const refs = rows.map(({ namespace, name }) => ({ resource: kind.type, namespace, name }));
  return (
    <div className="resources-bulk" role="group" aria-label="Selected rows">
      <strong role="status">{rows.length} selected</strong>
      {RESTARTABLE.has(kind.type) && (
        <ActionButton
          size="small"
          icon="restart"
          needs={needs('patch')}
          command={command('rollout', 'restart', kind.singular)}
          confirm={{
            title: `Restart ${subject}?`,
            body: 'All their pods are replaced, as their update strategies allow.',
          }}
          done={`Restarting ${subject}`}
          run={restart}
        >
          Restart
        </ActionButton>
      )}
      {kind.type === 'nodes' && (
        <>
          <ActionButton
            size="small"
            icon="pause"
            needs={needs('patch')}
            command={command('cordon')}
            confirm={{ title: `Cordon ${subject}?`, body: 'Their pods keep running, but they accept no new ones.' }}
            done={`Cordoned ${subject}`}
            run={() => patchAll(props, { unschedulable: true })}
          >
            Cordon
          </ActionButton>
          <ActionButton
            size="small"
            icon="play"
            needs={needs('patch')}
            command={command('uncordon')}
            done={`Uncordoned ${subject}`}
            run={() => patchAll(props, { unschedulable: null })}
          >
            Uncordon
          </ActionButton>
        </>
      )}
      {kind.verbs.includes('delete') && (
        <ActionButton size="small" icon="trash" needs={needs('delete')} run={() => confirmDelete(refs, onDone)}>
          Delete
        </ActionButton>
      )}
      <Button size="small" variant="ghost" onClick={onDone}>
        Clear
      </Button>
    </div>
  );
}
