/** When certificates end. Pure. */
import type { X509Certificate } from 'node:crypto';
import { bad, type Finding, look, ok } from './finding.js';

const dayMs = 86_400_000;
/** From then on a start makes new ones. */
const soonDays = 30;

export function endOf(name: string, certificate: X509Certificate, nowMs: number, mend: string): Finding {
  const about = `certificate: ${name}`;
  if (certificate.validFromDate.getTime() > nowMs)
    return bad(
      about,
      `is not valid before ${certificate.validFromDate.toISOString()}`,
      `check the clock, then ${mend}`,
    );
  const days = Math.floor((Date.parse(certificate.validTo) - nowMs) / dayMs);
  if (days < 0) return bad(about, `ended ${-days} days ago`, mend);
  const says = `ends in ${days} days`;
  return days < soonDays ? look(about, says, mend) : ok(about, says);
}
