/** `wait`: waits until objects have a condition or are deleted. Messages follow kubectl's. */
import { setTimeout as pause } from 'node:timers/promises';
import { parseDuration } from '../../../schemas/cel/values/time.js';
import { ServerError } from '../../../client/cluster-client.js';
import { type DeleteOptions, type ObjectRef, resolveArguments } from './delete.js';
import { shownName } from '../../../client/resource-types.js';
import type { ApiObject, Session } from '../../../client/session.js';
import { stderr } from '../../../server/process/terminal.js';

export interface WaitOptions extends Pick<DeleteOptions, 'selector' | 'all'> {
  readonly for: string;
  readonly timeout: string;
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly observedGeneration?: number;
}

/** `object` is undefined if it does not exist. */
type Goal = (object: ApiObject | undefined) => boolean;

const pollMs = 250;

export async function wait(session: Session, args: readonly string[], options: WaitOptions): Promise<number> {
  const isReached = goalOf(options.for);
  const deadline = Date.now() + timeoutMs(options.timeout);
  const objects = await resolveArguments(session, args, options);
  if (objects.length === 0 && options.for !== 'delete') throw new Error('error: no matching resources found');
  let code = 0;
  for (const ref of objects) if (!(await waitForOne(session, ref, isReached, deadline))) code = 1;
  return code;
}

/** Polls until the goal or the deadline is reached. Checks at least once. */
async function waitForOne(session: Session, ref: ObjectRef, isReached: Goal, deadline: number): Promise<boolean> {
  const { type, name, where } = ref;
  while (!isReached(await found(session, where, isReached))) {
    if (Date.now() >= deadline) {
      stderr.line(`error: timed out waiting for the condition on ${type.plural}/${name}`);
      return false;
    }
    await pause(pollMs);
  }
  session.print(`${shownName(type, name)} condition met`);
  return true;
}

/** Fetches the object. A 404 yields undefined when waiting for deletion, and is thrown otherwise. */
async function found(session: Session, where: string, isReached: Goal): Promise<ApiObject | undefined> {
  try {
    return await session.client.get<ApiObject>(where);
  } catch (error) {
    if (error instanceof ServerError && error.status.code === 404 && isReached(undefined)) return undefined;
    throw error;
  }
}

/** Parses `delete`, `condition=Ready` or `condition=Ready=False`. */
function goalOf(text: string): Goal {
  if (text === 'delete') return (object) => object === undefined;
  const [, type, status = 'true'] = /^condition=([^=]+)(?:=([^=]+))?$/.exec(text) ?? [];
  if (type === undefined) throw new Error(`error: --for must be delete or condition=TYPE[=STATUS], not "${text}"`);
  return (object) => object !== undefined && hasCondition(object, type.toLowerCase(), status.toLowerCase());
}

/** A condition observed for an earlier generation of the object does not count. */
function hasCondition({ metadata, status }: ApiObject, type: string, wanted: string): boolean {
  const conditions: readonly Condition[] = status?.conditions ?? [];
  const condition = conditions.find((candidate) => candidate.type.toLowerCase() === type);
  const generation = condition?.observedGeneration ?? status?.observedGeneration ?? metadata.generation ?? 0;
  return condition?.status.toLowerCase() === wanted && generation >= (metadata.generation ?? 0);
}

function timeoutMs(text: string): number {
  const duration = parseDuration(text);
  if (!duration) throw new Error(`error: --timeout must be a duration such as 30s or 5m, not "${text}"`);
  return Number(duration.nanos / 1_000_000n);
}
