/** `troupe addon list` and `status`. */
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { withClient } from '../../../client/with-client.js';
import { commandLine } from '../../../server/process/command-line.js';
import { columnsOf } from '../../../server/process/table.js';
import { type AddonState, stateOf } from './addon-chart.js';
import { readChart } from './addon-client.js';
import { type Addon, catalogue, findAddon } from './catalogue.js';
import { stderr, stdout } from '../../../server/process/terminal.js';

type ShowOptions = ConnectOptions & { readonly output?: 'json' };

const readStates = (addons: readonly Addon[], options: ConnectOptions): Promise<AddonState[]> =>
  withClient(options, (client) =>
    Promise.all(addons.map(async (addon) => stateOf(addon, await readChart(client, addon)))),
  );

function print(states: readonly AddonState[], { output }: ShowOptions, rows: readonly (readonly string[])[]): void {
  if (output === 'json') stdout.json(states);
  else stdout.lines(columnsOf(rows));
}

/** Prints the catalogue even without a cluster. */
export async function listAddons(options: ShowOptions): Promise<void> {
  const states = await readStates(catalogue, options).catch(({ message }: Error) => {
    stderr.line(`Warning: cannot read the status: ${message}`);
    return catalogue.map((addon): AddonState => ({ ...stateOf(addon, undefined), status: 'Unknown' }));
  });
  const rows = states.map((state) => [state.name, state.catalogueVersion, state.status, state.description]);
  print(states, options, [['NAME', 'VERSION', 'STATUS', 'DESCRIPTION'], ...rows]);
}

/** Shows one add-on, or all that are enabled. Exits with 1 unless each of them is ready. */
export async function showAddonStatus(name: string | undefined, options: ShowOptions): Promise<void> {
  const all = await readStates(name === undefined ? catalogue : [findAddon(name)], options);
  const states = all.filter(({ status }) => name !== undefined || !['Disabled', 'Unmanaged'].includes(status));
  const rows = states.map(({ version = '-', catalogueVersion, message = '', ...state }) => [
    state.name,
    state.status,
    version,
    catalogueVersion,
    state.namespace,
    message.replace(/\s+/g, ' '),
  ]);
  const head = ['NAME', 'STATUS', 'VERSION', 'CATALOGUE', 'NAMESPACE', 'MESSAGE'];
  const none = `No add-on is enabled. Run \`${commandLine('addon', ['list'])}\` to see the catalogue.`;
  print(states, options, states.length > 0 ? [head, ...rows] : [[none]]);
  if (states.some(({ status }) => status !== 'Ready')) process.exitCode = 1;
}
