/** Programs hide errors by retrying, so the check reads them from the audit log. */
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';

export interface AuditError {
  /** The program in the User-Agent, the code, the verb and the resource: `velero 403 list pods`. */
  readonly line: string;
  readonly count: number;
  readonly lastMessage: string;
  /** Every controller gets these: a missing object, a conflict, an expired list, or a namespace that is being deleted. */
  readonly isRoutine: boolean;
}

/**
 * Returns the groups sorted by program. A power failure can cut a line short, so such lines are left out. So are the
 * failures of `/readyz` before its first success in each boot. `offAtMs` is a time between the two boots.
 */
export async function readAuditErrors(file: string, offAtMs: number): Promise<AuditError[]> {
  const groups = new Map<string, AuditError>();
  const readyBoots = new Set<string>();
  for await (const text of createInterface({ input: createReadStream(file) })) {
    if (!/"code":[45]|"\/readyz"/.test(text) || !text.endsWith('}')) continue;
    const { userAgent = 'unknown', verb, objectRef, requestURI, responseStatus, stageTimestamp } = JSON.parse(text);
    const { code, message: lastMessage = '' } = responseStatus;
    if (requestURI === '/readyz') {
      const boot = Date.parse(stageTimestamp) < offAtMs ? 'first' : 'second';
      if (code === 200) readyBoots.add(boot);
      if (code === 200 || !readyBoots.has(boot)) continue;
    }
    const resource = [objectRef?.resource, objectRef?.subresource].filter(Boolean).join('/');
    const line = `${userAgent.split(/[/ ]/)[0]} ${code} ${verb} ${resource || requestURI.split('?')[0]}`;
    const isMissingObject = code === 404 && lastMessage.endsWith(' not found');
    const isRoutine =
      isMissingObject || [409, 410].includes(code) || lastMessage.includes('because it is being terminated');
    const key = `${line} ${isRoutine}`;
    groups.set(key, { line, count: (groups.get(key)?.count ?? 0) + 1, lastMessage, isRoutine });
  }
  return [...groups.values()].sort((a, b) => a.line.localeCompare(b.line));
}
