/** What a bundle reads from a data directory and from a fleet's directory. Only the files named here are opened. */
import { constants } from 'node:fs';
import { open, readdir } from 'node:fs/promises';
import path from 'node:path';
import type { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import type { KnownSecrets } from './known-secrets.js';
import { pickFields, within } from './pick-fields.js';
import { FILE_BYTES_MAX, type Source } from './source.js';

/** The audit log, the Events' log, the ingress proxy's logs and containers' logs hold users' data. */
const LOG_NAME = /^(troupe|up|demo|run|dockerd|containerd|host|gateway|node|keeper)\.log(\.1)?$/;
/** The directories of a fleet's processes. */
const PROCESS_NAME = /^(host(-\d{1,2})?|gateway|node|keeper|machine)$/;
/** Half of a file's limit, since redaction can make text longer. */
const TAIL_BYTES = FILE_BYTES_MAX / 2;

const STATE_FIELDS: ReadonlyMap<string, string> = new Map([
  ['run.json', 'pid url runtime flags build'],
  ['machine.json', 'runtime nodes docker cri externalNetwork apiHost apiPort authorizationMode'],
  ['network.json', 'network driver pods pods6 services services6'],
  ['data-path.json', 'report'],
  ['told.json', 'ready last failed'],
]);

const FLEET_FIELDS =
  'format cluster machine controlMachines nonVoting ports data storeAddress storePort apiAddress authorizationMode era site tunnel';

/** Follows no link, because root reads directories that belong to other users. Returns only whole lines. */
async function readTail(file: string): Promise<{ readonly text: string; readonly isCut: boolean }> {
  const handle = await open(file, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const stat = await handle.stat();
    if (!stat.isFile()) throw new Error('it is not a regular file');
    const position = Math.max(0, stat.size - TAIL_BYTES);
    const { buffer, bytesRead } = await handle.read({ buffer: Buffer.alloc(stat.size - position), position });
    const text = buffer.toString('utf8', 0, bytesRead);
    return { text: position > 0 ? text.replace(/^[^\n]*\n?/, '') : text, isCut: position > 0 };
  } finally {
    await handle.close();
  }
}

const logSource = (name: string, file: string): Source => ({
  name: `logs/${name}`,
  async collect({ note }) {
    const { text, isCut } = await readTail(file);
    if (isCut) note(`only the last ${TAIL_BYTES / 1_024 ** 2} MiB were read`);
    return { kind: 'log', text };
  },
});

const stateSource = (name: string, file: string, fields: string): Source => ({
  name: `configuration/${name}`,
  async collect() {
    const { text } = await readTail(file);
    try {
      return { kind: 'json', value: pickFields(JSON.parse(text), within('', fields)) };
    } catch {
      throw new Error('it is not valid JSON'); // The parser's message would quote the file.
    }
  },
});

export const directorySource = (directory: string, prefix = ''): Source => ({
  name: `logs and configuration in ${directory}`,
  async collect({ add }) {
    for (const entry of await readdir(directory, { withFileTypes: true })) {
      const [name, file, fields] = [
        prefix + entry.name,
        path.join(directory, entry.name),
        STATE_FIELDS.get(entry.name),
      ];
      if (LOG_NAME.test(entry.name)) add([logSource(name, file)]);
      if (fields) add([stateSource(name, file, fields)]);
      if (!prefix && entry.isDirectory() && PROCESS_NAME.test(entry.name)) add([directorySource(file, `${name}/`)]);
    }
    return undefined;
  },
});

export const fleetSources = (fleet: FleetDirectory, known: KnownSecrets): Source[] => [
  stateSource('fleet.json', fleet.file, FLEET_FIELDS),
  {
    name: 'configuration/settings.json',
    async collect() {
      for (const name of ['redisAdmin', 'redisReplica'] as const)
        known.add(await readTail(fleet.path(name)).catch(() => undefined)); // A worker has neither.
      const { revision, flags, machineFlags, files } = fleet.readSettings();
      known.add(files);
      return { kind: 'json', value: { revision, flags, machineFlags, files: Object.keys(files) } };
    },
  },
];
