/** Finds HAProxy, or installs Debian's package when an Ingress first needs it. */
import { installDebianPackages } from '../process/debian-install.js';
import { onPath, programOnPath } from './docker-engine.js';
import { Progress } from '../process/progress.js';
import { agreed, isAnybodyThere } from '../process/question.js';

const MISSING = 'Ingresses are not served until HAProxy is installed';

/** The user is asked only once. */
let hasAsked = false;

export async function haproxyProgram(
  assumeYes: boolean,
): Promise<{ readonly path: string } | { readonly why: string }> {
  const found = programOnPath('haproxy');
  if (found !== undefined) return { path: found };
  const why = `${MISSING} (Debian: apt-get install haproxy)`;
  if (hasAsked || process.getuid?.() !== 0 || !onPath('apt-get')) return { why };
  hasAsked = true;
  const question = 'Serving Ingresses requires HAProxy. Install the Debian package haproxy with apt-get?';
  if (!assumeYes && !(isAnybodyThere() && (await agreed(question, true)))) return { why };
  await installDebianPackages(['haproxy'], new Progress());
  const installed = programOnPath('haproxy');
  return installed === undefined ? { why } : { path: installed };
}
