/** The file from which a copy of a disk image joins its cluster. It holds the token, so only root can read it. */
import { readFileSync } from 'node:fs';
import type { ProxyVariables } from '../../bus/dial/proxy.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';

/** Outside /etc/troupe, which must be empty before a machine joins. */
export const ENROLMENT_FILE = '/etc/troupe-enrolment.json';

export interface Enrolment {
  readonly token: string;
  readonly runtime: string;
  readonly data: string;
  readonly proxy?: ProxyVariables | undefined;
  /** Set at the first boot, so that every attempt uses the same name. */
  readonly name?: string;
}

/** Throws one line. */
export function readEnrolment(): Enrolment {
  const text = readFileSync(ENROLMENT_FILE, 'utf8');
  try {
    const enrolment: Enrolment = JSON.parse(text);
    if ([enrolment.token, enrolment.runtime, enrolment.data].every((value) => typeof value === 'string'))
      return enrolment;
  } catch {
    // The parser's message would quote the token.
  }
  throw new Error(`${ENROLMENT_FILE} is damaged: run \`troupe enrolment prepare\` again`);
}

export const writeEnrolment = (enrolment: Enrolment): void =>
  writeFileAtomicSync(ENROLMENT_FILE, `${JSON.stringify(enrolment, undefined, 2)}\n`, 0o600);
