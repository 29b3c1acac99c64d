/**
 * `delete`: deletes objects by name, selector, file or `--all`, and waits until they are gone unless `--no-wait` is
 * set.
 */
import { ServerError } from '../../../client/cluster-client.js';
import { compileLabelSelector } from '../../../schemas/meta/label-selector.js';
import { targetOf } from '../../../client/apply/manifest-target.js';
import { readManifests } from '../../../server/process/read-manifests.js';
import type { ResourceType } from '../../../client/resource-types.js';
import type { ApiObject, Session } from '../../../client/session.js';
import { stderr } from '../../../server/process/terminal.js';
import { pollObject } from './poll-object.js';

export interface DeleteOptions {
  readonly filename?: readonly string[];
  readonly selector?: string;
  readonly all?: boolean;
  readonly force?: boolean;
  readonly gracePeriod?: number;
  readonly cascade?: 'background' | 'foreground' | 'orphan';
  readonly ignoreNotFound?: boolean;
  readonly wait: boolean;
  readonly namespace?: string;
}

/** An object selected on the command line. `where` is its API path. */
interface ObjectRef {
  readonly type: ResourceType;
  readonly name: string;
  readonly where: string;
}

export async function remove(session: Session, args: readonly string[], options: DeleteOptions): Promise<number> {
  if (options.filename && args.length > 0) throw new Error('error: specify either -f or resources, not both');
  const refs = options.filename ? await resolveFiles(session, options) : await resolveArguments(session, args, options);
  if (refs.length === 0) stderr.line('No resources found');
  const uids = new Map<ObjectRef, string | undefined>();
  let failed = 0;
  for (const ref of refs) {
    try {
      uids.set(ref, await removeOne(session, ref, options));
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      if (options.ignoreNotFound && error.status.code === 404) continue;
      stderr.message(error.message);
      failed++;
    }
  }
  if (options.wait) for (const [{ where }, uid] of uids) await waitForDeletion(session, where, uid);
  return failed > 0 ? 1 : 0;
}

async function resolveFiles(
  session: Session,
  { filename = [], namespace, selector = '' }: DeleteOptions,
): Promise<ObjectRef[]> {
  const isSelected = compileLabelSelector(selector);
  return (await readManifests(filename))
    .filter(({ metadata }) => isSelected(metadata.labels))
    .map((object) => targetOf(session, object, namespace));
}

export async function resolveArguments(
  session: Session,
  args: readonly string[],
  { all, selector }: Pick<DeleteOptions, 'all' | 'selector'>,
): Promise<ObjectRef[]> {
  const refs: ObjectRef[] = [];
  for (const { type, names } of session.types.targets(args)) {
    if (names.length === 0 && !all && !selector)
      throw new Error('error: resource(s) were provided, but no name was specified (or use --all or -l)');
    if (names.length > 0 && selector) throw new Error('error: name cannot be provided when a selector is specified');
    const found =
      names.length > 0
        ? names
        : (await session.client.get<{ items: ApiObject[] }>(session.at(type), { labelSelector: selector })).items.map(
            ({ metadata }) => metadata.name,
          );
    refs.push(...found.map((name) => ({ type, name, where: session.at(type, name) })));
  }
  return refs;
}

/** Deletes one object and returns its UID. */
async function removeOne(
  session: Session,
  { type, name, where }: ObjectRef,
  options: DeleteOptions,
): Promise<string | undefined> {
  const { force, cascade } = options;
  const asked = options.gracePeriod ?? (force ? 0 : undefined);
  // Zero removes a pod while its containers still run, which only --force may do.
  const gracePeriodSeconds = asked === 0 && !force ? 1 : asked;
  const propagationPolicy = `${(cascade ?? 'background').charAt(0).toUpperCase()}${(cascade ?? 'background').slice(1)}`;
  const body = {
    kind: 'DeleteOptions',
    apiVersion: 'v1',
    propagationPolicy,
    ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
  };
  const answer = await session.client.json<ApiObject & { details?: { uid?: string } }>('DELETE', where, { body });
  session.print(
    `${type.kind.toLowerCase()}${type.group ? `.${type.group}` : ''} "${name}" ${force ? 'force deleted' : 'deleted'}`,
  );
  return answer.kind === 'Status' ? answer.details?.uid : answer.metadata.uid;
}

/** Polls until the object is gone. A new object with the same name but another UID counts as gone. */
async function waitForDeletion(session: Session, where: string, uid: string | undefined): Promise<void> {
  await pollObject(session.client, where, (object) => !object || (uid !== undefined && object.metadata.uid !== uid));
}
