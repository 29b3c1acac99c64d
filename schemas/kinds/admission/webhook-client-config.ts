/** Validates a webhook's client config: either a URL or a Service in the cluster. */
import type { IWebhookClientConfig } from '../../api/admissionregistration-v1.js';
import { parseUrl } from '../../go/url.js';
import { invalid, required } from '../../meta/field-errors.js';
import { dns1123Subdomain, portNumber } from '../../meta/names.js';
import type { Errors } from '../pod/pod-field-rules.js';
import type { Path } from '../pod/pod-path.js';
import { ratcheted } from '../ratcheting.js';

type Service = NonNullable<IWebhookClientConfig['service']>;

const FORM = '; desired format: https://host[/path]';

function checkUrl(errors: Errors, path: Path, text: string): void {
  const url = parseUrl(text);
  if (typeof url === 'string') {
    errors.push(ratcheted(required(path, `url must be a valid URL: ${url}${FORM}`)));
    return;
  }
  const { scheme, host, user, fragment, rawQuery } = url;
  if (scheme !== 'https') errors.push(invalid(path, scheme, `'https' is the only allowed URL scheme${FORM}`));
  if (!host) errors.push(invalid(path, host, `host must be specified${FORM}`));
  if (user !== undefined) errors.push(invalid(path, user, 'user information is not permitted in the URL'));
  if (fragment) errors.push(invalid(path, fragment, 'fragments are not permitted in the URL'));
  if (rawQuery) errors.push(invalid(path, rawQuery, 'query parameters are not permitted in the URL'));
}

function checkPath(errors: Errors, path: Path, text: string): void {
  if (text === '' || text === '/') return;
  if (text === '//') return void errors.push(invalid(path, text, 'segment[0] may not be empty'));
  if (!text.startsWith('/')) errors.push(invalid(path, text, "must start with a '/'"));
  const segments = text.slice(1).replace(/\/$/, '').split('/');
  segments.forEach((segment, i) => {
    if (segment === '') errors.push(invalid(path, text, `segment[${i}] may not be empty`));
    else for (const reason of dns1123Subdomain(segment)) errors.push(invalid(path, text, `segment[${i}]: ${reason}`));
  });
}

function checkService(errors: Errors, path: Path, { name, namespace, port = 443, path: route = '' }: Service): void {
  if (!name) errors.push(required(path.child('name')));
  if (!namespace) errors.push(required(path.child('namespace')));
  const reason = portNumber(port);
  if (reason.length > 0) errors.push(invalid(path.child('port'), port, `port is not valid: ${reason.join(', ')}`));
  checkPath(errors, path.child('path'), route);
}

/** `path` is that of the config. */
export function checkClientConfig(errors: Errors, path: Path, { url, service }: IWebhookClientConfig): void {
  if ((url === undefined) === (service === undefined)) {
    errors.push(required(path, 'exactly one of url or service is required'));
  } else if (url !== undefined) {
    checkUrl(errors, path.child('url'), url);
  } else if (service) {
    checkService(errors, path.child('service'), service);
  }
}
