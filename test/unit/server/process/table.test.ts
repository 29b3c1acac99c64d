import test from 'ava';
import { columnsOf, type Table, TablePrinter } from '../../../../server/process/table.js';

const columnDefinitions = [
  { name: 'Name', priority: 0 },
  { name: 'Ready', priority: 0 },
  { name: 'IP', priority: 1 },
];
const row = (name: string, ready: string): Table['rows'][number] => ({
  cells: [name, ready, null],
  object: { metadata: { name, namespace: 'default' } },
});

test('columns are as wide as their widest cell, and low-priority columns appear only in wide output', (t) => {
  const table = { columnDefinitions, rows: [row('a', '1/1'), row('longer-name', '0/1')] };
  t.deepEqual(new TablePrinter({ wide: false, namespaces: false }).lines(table), [
    'NAME          READY',
    'a             1/1',
    'longer-name   0/1',
  ]);
  t.deepEqual(
    new TablePrinter({ wide: true, namespaces: true, prefix: 'pod/' }).lines({
      columnDefinitions,
      rows: [row('a', '1/1')],
    }),
    ['NAMESPACE   NAME    READY   IP', 'default     pod/a   1/1     <none>'],
  );
});

test('a watch prints the header once and keeps its column widths', (t) => {
  const printer = new TablePrinter({ wide: false, namespaces: false });
  printer.lines({ columnDefinitions, rows: [row('longer-name', '1/1')] });
  t.deepEqual(printer.lines({ columnDefinitions: null, rows: [row('a', '0/1')] }), ['a             0/1']);
});

test('a cell can neither forge a row nor pad all other rows to a huge length', (t) => {
  const rows = ['a\nb', 'c', 'x'.repeat(1_000)].map((cell) => [cell, 'end']);
  t.deepEqual(columnsOf(rows).slice(0, 2), ['a\\x0ab   end', 'c        end']);
});
