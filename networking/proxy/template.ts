/** Templates: strings with variables in nginx's syntax, such as `https://$host/${1}x$request_uri`. */

/** The variables that the proxy fills in for each request, besides `$1` to `$9` and `$http_HEADER`. */
const REQUEST_VARIABLES = [
  'args',
  'escaped_request_uri',
  'host',
  'http_host',
  'is_args',
  'remote_addr',
  'request_id',
  'request_method',
  'request_uri',
  'scheme',
  'server_port',
  'uri',
] as const;

export type RequestVariable = (typeof REQUEST_VARIABLES)[number];
export type TemplatePart = string | { readonly variable: string };

const VARIABLE = /\$(?:(\d)|\{(\w+)\}|(\w*))/g;

/** A `$` without a name is a variable with an empty name. */
export function parseTemplate(template: string): TemplatePart[] {
  const parts: TemplatePart[] = [];
  let end = 0;
  for (const { 0: whole, 1: digit, 2: braced, 3: plain, index } of template.matchAll(VARIABLE)) {
    parts.push(template.slice(end, index), { variable: digit ?? braced ?? plain! });
    end = index + whole.length;
  }
  return [...parts, template.slice(end)].filter((part) => part !== '');
}

export const variablesOf = (template: string): string[] =>
  parseTemplate(template).flatMap((part) => (typeof part === 'string' ? [] : [part.variable]));

/** Replaces the variables that `values` has. The values may contain variables themselves. */
export const substitute = (template: string, values: Readonly<Record<string, string>>): string =>
  parseTemplate(template)
    .map((part) => {
      if (typeof part === 'string') return part;
      return Object.hasOwn(values, part.variable) ? values[part.variable] : `\${${part.variable}}`;
    })
    .join('');

export const isRequestVariable = (name: string): name is RequestVariable =>
  (REQUEST_VARIABLES as readonly string[]).includes(name);

/** A capture group of the rule's path. */
export const isCapture = (name: string): boolean => /^[1-9]$/.test(name);

/** `x-user` for `http_x_user`; undefined for other variables. */
export const headerOfVariable = (name: string): string | undefined =>
  /^http_(\w+)$/.exec(name)?.[1]?.replaceAll('_', '-');
