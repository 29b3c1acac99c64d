/** `wait`: waits until objects have a condition or are deleted. Messages follow kubectl's. */
import { type DeleteOptions, resolveArguments } from './delete.js';
import { shownName } from '../../../client/resource-types.js';
import type { ApiObject, Session } from '../../../client/session.js';
import { stderr } from '../../../server/process/terminal.js';
import { type Goal, pollObject } from './poll-object.js';
import { timeoutMs } from './timeout-option.js';

export interface WaitOptions extends Pick<DeleteOptions, 'selector' | 'all'> {
  readonly for: string;
  readonly timeout: string;
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly observedGeneration?: number;
}

export async function wait(session: Session, args: readonly string[], options: WaitOptions): Promise<number> {
  const isReached = goalOf(options.for);
  const deadline = performance.now() + timeoutMs(options.timeout);
  const objects = await resolveArguments(session, args, options);
  if (objects.length === 0 && options.for !== 'delete') throw new Error('error: no matching resources found');
  let code = 0;
  for (const { type, name, where } of objects) {
    if (await pollObject(session.client, where, isReached, deadline))
      session.print(`${shownName(type, name)} condition met`);
    else {
      stderr.line(`error: timed out waiting for the condition on ${type.plural}/${name}`);
      code = 1;
    }
  }
  return code;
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
