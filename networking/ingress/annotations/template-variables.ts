/** The nginx variables that annotations may use. */
import { headerOfVariable, isCapture, isRequestVariable, substitute, variablesOf } from '../../proxy/template.js';

/** The variables that are constant for one path of an Ingress. */
const RULE_VARIABLES = [
  'ingress_name',
  'location_path',
  'namespace',
  'server_name',
  'service_name',
  'service_port',
] as const;

export type RuleVariables = Readonly<Record<(typeof RULE_VARIABLES)[number], string>>;

const ALIASES = {
  best_http_host: '${http_host}',
  document_uri: '${uri}',
  pass_access_scheme: '${scheme}',
  pass_port: '${server_port}',
  pass_server_port: '${server_port}',
  query_string: '${args}',
  req_id: '${request_id}',
} as const;

const isKnown = (name: string): boolean =>
  isRequestVariable(name) ||
  isCapture(name) ||
  headerOfVariable(name) !== undefined ||
  (RULE_VARIABLES as readonly string[]).includes(name);

/** Returns the template with each variable in braces and aliases resolved. */
export function readTemplate(text: string): string | { readonly problem: string } {
  const template = substitute(text, ALIASES);
  const unknown = variablesOf(template).find((name) => !isKnown(name));
  return unknown === undefined ? template : { problem: `uses the variable $${unknown}, which is not supported` };
}
