/** The rows of one kind, with their selection, their keys and a footer. */
import { type ReactElement, useEffect, useState } from 'react';
import { type Window, type WindowRow } from '../../../schemas/windows/window.js';
import type { Kind } from '../../data/use-discovery.js';
import { type ObjectRef, openDetails } from '../../shell/details.js';
import { openEditor } from '../../shell/editor.js';
import { useShortcut } from '../../shell/shortcuts.js';
import { useQueryParam } from '../../shell/url-state.js';
import { plural, Text } from '../../ui/text.js';
import { useCursor, useHeldRows } from '../../ui/virtual-rows.js';
import { type TableSort, VirtualTable } from '../../ui/virtual-table.js';
import { openLogs } from '../logs/open-logs.js';
import { openTerminal } from '../terminal/open-terminal.js';
import { BulkActions } from './bulk-actions.js';
import { titleOf } from './kind-picker.js';
import { useColumns } from './use-columns.js';
import type { Rows } from './use-rows.js';
import { useSelection } from './use-selection.js';
import { useBackupColumn } from '../../details/claim-backup.js';
import { useUsedColumn } from '../../details/claim-usage.js';

interface Props {
  readonly kind: Kind;
  readonly rows: Rows;
  readonly window: Window;
  /** Changes with the filters. */
  readonly selectionId: string;
  readonly isWide: boolean;
  readonly sort: TableSort;
  readonly onSort: (sort: TableSort) => void;
}

const WITH_LOGS = /^(pods|(deployments|statefulsets|daemonsets|replicasets)\.apps|jobs\.batch)$/;

export function ResourceTable({ kind, rows, window, selectionId, isWide, sort, onSort }: Props): ReactElement {
  const [isPointing, setPointing] = useState(false);
  // Each request has its own time, so that a new order or offset is shown at once.
  const shown = useHeldRows(window, window.nowMs || selectionId, isPointing);
  const cursor = useCursor(shown);
  const selection = useSelection(rows, shown);
  const hasNamespace = kind.namespaced && window.scope.namespaces?.length !== 1;
  const columns = useColumns(window, isWide, hasNamespace);
  const usedColumn = useUsedColumn(kind, window.scope.namespaces);
  const backupColumn = useBackupColumn(kind, window.scope.namespaces);
  const claimColumns = [usedColumn, backupColumn].filter((column) => column !== undefined);
  useEffect(cursor.reset, [selectionId, sort.id, sort.isDescending]);

  const refOf = ({ namespace, name }: WindowRow): ObjectRef => ({ resource: kind.type, namespace, name });
  const current = shown.rows[cursor.index - shown.offset];
  const onCurrent = (action: (ref: ObjectRef) => void) => () => current && action(refOf(current));
  const hasDetails = useQueryParam('details')[0] !== '';
  const step = (by: number) => () =>
    cursor.moveTo(cursor.index + (document.activeElement === cursor.element.current ? by : 0));
  useShortcut('j', 'Next row', step(1));
  useShortcut('k', 'Previous row', step(-1));
  useShortcut('x', 'Select the row', () => selection.toggle(cursor.index, false));
  // While details are open, these keys are for their object.
  useShortcut('e', 'Edit the object', !hasDetails && kind.verbs.includes('patch') ? onCurrent(openEditor) : undefined);
  useShortcut('l', 'Open the logs', !hasDetails && WITH_LOGS.test(kind.type) ? onCurrent(openLogs) : undefined);
  useShortcut('s', 'Open a shell', !hasDetails && kind.type === 'pods' ? onCurrent(openTerminal) : undefined);

  return (
    <>
      <VirtualTable
        label={titleOf(kind)}
        columns={columns.toSpliced(hasNamespace ? 3 : 2, 0, ...claimColumns)}
        rows={shown.rows}
        offset={shown.offset}
        total={shown.total}
        onRange={rows.onRange}
        cursor={cursor}
        onOpen={(row) => openDetails(refOf(row))}
        selection={selection}
        onPoint={setPointing}
        isBusy={rows.isLoading}
        {...(!rows.plain && { sort, onSort })}
      />
      <div className="resources-footer">
        {selection.isPending ? (
          <span role="status">Selecting…</span>
        ) : selection.size > 0 ? (
          <BulkActions kind={kind} selection={selection} />
        ) : (
          <span className="numeric" role="status">
            {plural(window.total, kind.kind, titleOf(kind))}
          </span>
        )}
        <span className="truncate">
          <Text>{noteOn(rows, window, shown.isOutdated)}</Text>
        </span>
      </div>
    </>
  );
}

function noteOn({ error, plain }: Rows, { scope, counts }: Window, isOutdated: boolean): string {
  if (error) return `Not up to date: ${error.message}`;
  if (scope.forbidden) return `You may not list these in ${scope.forbidden.join(', ')}`;
  if (plain?.isTruncated) return 'There are more: select a namespace or filter by label';
  if (isOutdated) return 'Order paused under the pointer';
  if (!counts) return 'Counting…';
  return scope.namespaces?.length === 1 ? `In namespace ${scope.namespaces[0]}` : '';
}
