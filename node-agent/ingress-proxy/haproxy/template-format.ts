/** Converts templates (template.ts) to HAProxy's log formats. */
import type { PathMatch } from '../../../networking/proxy/routing-table.js';
import {
  headerOfVariable,
  isCapture,
  isRequestVariable,
  parseTemplate,
  type RequestVariable,
  variablesOf,
} from '../../../networking/proxy/template.js';
import { plainFormat, quoted } from './config-text.js';
import { REQUESTED_HOST } from './request-rules.js';

/** They are evaluated before the request is rewritten. */
const FORMATS: Readonly<Record<RequestVariable, string>> = {
  args: '%[query]',
  escaped_request_uri: '%[pathq,url_enc]',
  host: `%[${REQUESTED_HOST}]`,
  http_host: '%[req.fhdr(host)]',
  is_args: "%[query,regsub('.+','?')]",
  remote_addr: '%[src]',
  request_id: '%[req.fhdr(x-request-id)]',
  request_method: '%[method]',
  request_uri: '%[pathq]',
  scheme: '%[var(txn.scheme)]',
  server_port: '%[req.fhdr(x-forwarded-port)]',
  uri: '%[var(txn.path)]',
};

function formatOfVariable(name: string): string {
  if (isRequestVariable(name)) return FORMATS[name];
  if (isCapture(name)) return `%[var(txn.capture${name})]`;
  const header = headerOfVariable(name);
  return header === undefined ? '' : `%[req.fhdr(${header})]`;
}

/** One word. Capture groups need `captureLines` earlier in the same backend. */
export const templateFormat = (template: string): string =>
  quoted(
    parseTemplate(template)
      .map((part) => (typeof part === 'string' ? plainFormat(part) : formatOfVariable(part.variable)))
      .join(''),
  );

/** HAProxy extracts groups only while it replaces a header. */
const SCRATCH_HEADER = 'x-troupe-capture';

/** Stores the groups of the rule's path that the templates use. */
export function captureLines({ kind, value, ignoresCase }: PathMatch, templates: readonly string[]): string[] {
  const groups = kind === 'regex' ? [...new Set(templates.flatMap(variablesOf).filter(isCapture))] : [];
  if (groups.length === 0) return [];
  // This repeats, once, the match that lua/patterns.lua has finished within its budget. No path contains `?`.
  const regex = quoted(`${ignoresCase ? '(?i)' : ''}^(?:${value}).*`);
  return [
    `http-request set-header ${SCRATCH_HEADER} %[var(txn.path)]`,
    `http-request replace-header ${SCRATCH_HEADER} ${regex} '${groups.map((group) => `=\\${group}`).join('?')}'`,
    ...groups.map(
      (group, i) => `http-request set-var(txn.capture${group}) req.fhdr(${SCRATCH_HEADER}),field(${i + 1},?),bytes(1)`,
    ),
    `http-request del-header ${SCRATCH_HEADER}`,
  ];
}
