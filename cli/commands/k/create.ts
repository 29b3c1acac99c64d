/**
 * `create`: creates objects from files, with support for `generateName`, or a one-off Job from an image or a CronJob.
 */
import { ServerError } from '../../../client/cluster-client.js';
import { ManifestError, targetOf } from '../../../client/apply/manifest-target.js';
import { readManifests } from '../../../server/process/read-manifests.js';
import { pathOf, shownName } from '../../../client/resource-types.js';
import type { ApiObject, Session } from '../../../client/session.js';
import { stderr } from '../../../server/process/terminal.js';
import { manualJobOf } from '../../../schemas/workloads/manual-job.js';

export interface CreateOptions {
  readonly filename?: readonly string[];
  readonly image?: string;
  readonly from?: string;
  readonly namespace?: string;
}

const BATCH = 'batch/v1';

export async function create(session: Session, args: readonly string[], options: CreateOptions): Promise<number> {
  const objects = options.filename ? await readManifests(options.filename) : [await jobOf(session, args, options)];
  if (objects.length === 0) throw new Error('error: no objects passed to create');
  let failed = 0;
  for (const object of objects) {
    try {
      session.print(`${await createOne(session, object, options.namespace)} created`);
    } catch (error) {
      if (!(error instanceof ServerError || error instanceof ManifestError)) throw error;
      stderr.message(error.message);
      failed++;
    }
  }
  return failed > 0 ? 1 : 0;
}

async function createOne(session: Session, object: ApiObject, given: string | undefined): Promise<string> {
  const { name, generateName, ...metadata } = object.metadata;
  const called = { ...metadata, name: name || (generateName ?? '') };
  const { type, namespace } = targetOf(session, { ...object, metadata: called }, given);
  const body = { ...object, metadata: { ...metadata, ...(name ? { name } : { generateName }) } };
  const created = await session.client.json<ApiObject>('POST', pathOf(type, namespace), { body });
  return shownName(type, created.metadata.name);
}

async function jobOf(session: Session, args: readonly string[], { image, from }: CreateOptions): Promise<ApiObject> {
  const [what, name, ...command] = args;
  if (what !== 'job' || !name)
    throw new Error('error: create takes -f FILE, or: job NAME --image=IMAGE | --from=cronjob/NAME');
  if (!image === !from) throw new Error('error: either --image or --from must be specified');
  if (from && command.length > 0) throw new Error('error: cannot specify --from and command');
  if (from) return jobFrom(session, name, from);
  const container = { name, image, ...(command.length > 0 ? { command } : {}) };
  const template = { spec: { containers: [container], restartPolicy: 'Never' } };
  return { apiVersion: BATCH, kind: 'Job', metadata: { name }, spec: { template } };
}

async function jobFrom(session: Session, name: string, from: string): Promise<ApiObject> {
  const [target] = session.types.targets([from]);
  const [source = ''] = target?.names ?? [];
  if (target?.type.kind !== 'CronJob' || !source) throw new Error('error: from must be an existing cronjob');
  return manualJobOf(await session.client.get(session.at(target.type, source)), name) as ApiObject;
}
