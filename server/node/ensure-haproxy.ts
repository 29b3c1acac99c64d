/** Finds HAProxy, or installs Debian's package when an Ingress first needs it. */
import { installDebianPackages } from '../process/debian-install.js';
import { onPath, findExecutable } from './docker-engine.js';
import { Progress } from '../process/progress.js';
import { confirm, isInteractive } from '../process/prompt.js';

const MISSING = 'Ingresses are not served until HAProxy is installed';

/** The user is asked only once. */
let hasAsked = false;

export async function ensureHaproxy(
  assumeYes: boolean,
): Promise<{ readonly path: string } | { readonly reason: string }> {
  const found = findExecutable('haproxy');
  if (found !== undefined) return { path: found };
  const reason = `${MISSING} (Debian: apt-get install haproxy)`;
  if (hasAsked || process.getuid?.() !== 0 || !onPath('apt-get')) return { reason };
  hasAsked = true;
  const question = 'Serving Ingresses requires HAProxy. Install the Debian package haproxy with apt-get?';
  if (!assumeYes && !(isInteractive() && (await confirm(question, true)))) return { reason };
  await installDebianPackages(['haproxy'], new Progress());
  const installed = findExecutable('haproxy');
  return installed === undefined ? { reason } : { path: installed };
}
