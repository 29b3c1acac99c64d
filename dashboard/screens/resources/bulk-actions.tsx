/** The actions on the selected rows. */
import type { ReactElement } from 'react';
import { restartedSpec } from '../../../schemas/workloads/revisions.js';
import { ActionButton } from '../../actions/action-button.js';
import { changeEach } from '../../actions/change-each.js';
import { patchSpec, type SeenObject } from '../../actions/change-object.js';
import { kubectl } from '../../actions/kubectl.js';
import { confirmDelete } from '../../actions/object-actions.js';
import type { Kind } from '../../data/use-discovery.js';
import { Button } from '../../ui/button.js';
import { plural } from '../../ui/text.js';
import type { Selection } from './use-selection.js';

interface Props {
  readonly kind: Kind;
  readonly selection: Selection;
}

const RESTARTABLE = new Set(['deployments.apps', 'statefulsets.apps', 'daemonsets.apps']);

export function BulkActions({ kind, selection }: Props): ReactElement {
  const { rows, stillMatches, clear } = selection;
  const patchAll = async (spec: object, participle: string, signal: AbortSignal): Promise<void> => {
    const change = (row: SeenObject): Promise<void> => patchSpec(kind, row, spec);
    await changeEach({ objects: rows, change, participle, stillMatches, signal });
    clear();
  };
  const byNamespace = [...Map.groupBy(rows, ({ namespace }) => namespace)];
  const needs = (verb: string) =>
    byNamespace.map(([namespace]) => ({ verb, group: kind.group, resource: kind.plural, namespace }));
  const command = (...words: string[]): string =>
    byNamespace
      .map(([namespace, some]) => kubectl([...words, ...some.map(({ name }) => name)], namespace))
      .join(' && ');
  const subject = plural(rows.length, kind.kind);
  const restart = (signal: AbortSignal): Promise<void> =>
    patchAll(restartedSpec(new Date().toISOString()), 'restarted', signal);
  const askToDelete = (): void => confirmDelete({ kind, objects: rows, stillMatches, onDone: clear });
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
            run={(signal) => patchAll({ unschedulable: true }, 'cordoned', signal)}
          >
            Cordon
          </ActionButton>
          <ActionButton
            size="small"
            icon="play"
            needs={needs('patch')}
            command={command('uncordon')}
            done={`Uncordoned ${subject}`}
            run={(signal) => patchAll({ unschedulable: null }, 'uncordoned', signal)}
          >
            Uncordon
          </ActionButton>
        </>
      )}
      {kind.verbs.includes('delete') && (
        <ActionButton size="small" icon="trash" needs={needs('delete')} run={askToDelete}>
          Delete
        </ActionButton>
      )}
      <Button size="small" variant="ghost" onClick={clear}>
        Clear
      </Button>
    </div>
  );
}
