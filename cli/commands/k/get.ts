/** `get`: prints server-side tables, or objects as YAML, JSON or names. */
import { followInCommand } from '../../../client/follow-in-command.js';
import { StatusError } from '../../../schemas/errors.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { yamlText } from '../../../schemas/openapi/yaml-text.js';
import { apiVersionOf } from '../../../schemas/meta/group-version.js';
import { ServerError } from '../../../client/cluster-client.js';
import { collectionOf, pathOf, type ResourceType, shownName, type Target } from '../../../client/resource-types.js';
import type { ApiObject, Session } from '../../../client/session.js';
import { type Table, TablePrinter, tableType, type TableView } from '../../../server/process/table.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { tableTransport } from './table-transport.js';

export interface GetOptions {
  readonly allNamespaces?: boolean;
  readonly output?: 'wide' | 'yaml' | 'json' | 'name';
  readonly watch?: boolean;
  readonly watchOnly?: boolean;
  readonly selector?: string;
  readonly fieldSelector?: string | undefined;
}

interface ObjectList {
  readonly items: readonly ApiObject[];
}

export async function get(session: Session, args: readonly string[], options: GetOptions): Promise<number> {
  const targets = session.types.targets(args).filter(({ type }) => type.verbs.includes('list'));
  if (options.watch || options.watchOnly) return watch(session, onlyOne(targets), options);
  if (options.output && options.output !== 'wide') return printObjects(session, targets, options);
  return printTables(session, targets, options);
}

async function printTables(session: Session, targets: readonly Target[], options: GetOptions): Promise<number> {
  const hasMany = targets.length > 1;
  let shown = 0;
  let failed = 0;
  for (const target of targets) {
    const printer = new TablePrinter(viewOf(target.type, options, hasMany));
    const lines: string[] = [];
    for (const where of pathsOf(session, target, options)) {
      try {
        const table = await session.client.json<Table>('GET', where, { query: queryOf(options), accept: tableType });
        if (table.rows.length > 0) lines.push(...printer.lines(table));
      } catch (error) {
        if (!(error instanceof ServerError)) throw error;
        stderr.message(error.message);
        failed++;
      }
    }
    if (lines.length > 0) stdout.lines(shown++ > 0 && hasMany ? ['', ...lines] : lines);
  }
  if (shown === 0 && failed === 0) stderr.write(nothingFound(session, targets, options));
  return failed > 0 ? 1 : 0;
}

function nothingFound(session: Session, targets: readonly Target[], options: GetOptions): string {
  const inNamespace = !options.allNamespaces && targets.some(({ type }) => type.namespaced);
  return inNamespace ? `No resources found in ${session.namespace} namespace.\n` : 'No resources found\n';
}

async function printObjects(session: Session, targets: readonly Target[], options: GetOptions): Promise<number> {
  const found: ApiObject[] = [];
  for (const target of targets) {
    for (const where of pathsOf(session, target, options)) {
      const answer = await session.client.get<ApiObject & Partial<ObjectList>>(where, queryOf(options));
      const { kind } = target.type;
      const apiVersion = apiVersionOf(target.type);
      found.push(...(answer.items ? answer.items.map((item) => ({ ...item, apiVersion, kind })) : [answer]));
    }
  }
  const isSingle = found.length === 1 && targets.every(({ names }) => names.length > 0);
  const whole = isSingle
    ? found[0]
    : { apiVersion: 'v1', kind: 'List', metadata: { resourceVersion: '' }, items: found };
  if (options.output === 'name')
    for (const object of found)
      session.print(shownName(session.types.requireForObject(object.apiVersion, object.kind), object.metadata.name));
  else if (options.output === 'json') stdout.json(whole);
  else stdout.write(yamlText(whole));
  return 0;
}

/** Prints the current state, and then each change until the user interrupts or the type is deleted. */
async function watch(session: Session, target: Target, options: GetOptions): Promise<number> {
  const { requests } = session.client;
  const [name] = target.names;
  const fields = [options.fieldSelector, name && `metadata.name=${name}`].filter(Boolean);
  const query = queryOf({ ...options, fieldSelector: fields.join(',') || undefined });
  const printChange = changePrinter(session, target.type, options);
  const printer = new TablePrinter(viewOf(target.type, options, false));
  const asTable = !options.output || options.output === 'wide';
  const collection = collectionOf(target.type, options.allNamespaces ? undefined : session.namespace, query);
  const known = new Map<string, KubeObject>();
  const changed: KubeObject[] = [];
  let columnDefinitions: Table['columnDefinitions'];
  let isListed = false;
  // After an outage, the informer reports the unchanged objects too.
  const listener = (key: string, object: KubeObject | undefined, last = known.get(key)): void => {
    const version = object?.metadata.resourceVersion;
    if (version && version === known.get(key)?.metadata.resourceVersion) return;
    changed.push(object ?? last!);
    if (object) known.set(key, object);
    else known.delete(key);
  };
  const onVersion = (): void => {
    if (!isListed && name && changed.length === 0)
      stderr.line(`Waiting for ${shownName(target.type, name)}: not found`);
    if (!isListed && options.watchOnly) changed.length = 0;
    const objects = changed.splice(0);
    const rows = objects.map((object) => object['row']) as Table['rows'];
    if (asTable) for (const line of printer.lines({ columnDefinitions, rows })) session.print(line);
    else for (const object of objects) printChange(object);
    isListed = true;
  };
  const transport = asTable ? tableTransport(requests, (columns) => (columnDefinitions = columns)) : requests;
  const ended = new AbortController();
  const onError = (error: Error): void => {
    if (!(error instanceof StatusError) || error.code !== 404) return;
    stderr.line(`The server no longer has the resource type "${target.type.plural}"`);
    ended.abort();
  };
  await followInCommand(transport, collection, { listener, onVersion, onError }, ended.signal);
  return 0;
}

function changePrinter(session: Session, type: ResourceType, { output }: GetOptions): (object: KubeObject) => void {
  let separator = '';
  return (object) => {
    if (output === 'name') session.print(shownName(type, object.metadata.name));
    else if (output === 'json') stdout.json(object);
    else stdout.write(separator + yamlText(object));
    separator = '---\n';
  };
}

function onlyOne(targets: readonly Target[]): Target {
  const [target, ...more] = targets;
  if (!target || more.length > 0 || target.names.length > 1)
    throw new Error('--watch takes one resource type, or one object');
  return target;
}

function pathsOf(session: Session, { type, names }: Target, { allNamespaces }: GetOptions): string[] {
  if (names.length === 0) return [pathOf(type, allNamespaces ? undefined : session.namespace)];
  if (allNamespaces) throw new Error('a resource cannot be retrieved by name across all namespaces');
  return names.map((name) => session.at(type, name));
}

function viewOf(type: ResourceType, options: GetOptions, hasMany: boolean): TableView {
  const namespaces = options.allNamespaces === true && type.namespaced;
  return { wide: options.output === 'wide', namespaces, ...(hasMany ? { prefix: shownName(type, '') } : {}) };
}

function queryOf({ selector, fieldSelector }: GetOptions) {
  return { labelSelector: selector, fieldSelector };
}
