/**
 * Parses a reference to a Service: `web`, `svc/web`, `web.shop` or `web.shop.svc.cluster.local`, optionally followed by
 * `:80` or `:http`.
 */

export interface ServiceReference {
  readonly name: string;
  readonly namespace: string;
  /** A port number or name. Absent means the Service's first port. */
  readonly port?: string | undefined;
}

/** `namespace` is the default namespace. Throws a one-line Error. */
export function parseServiceReference(text: string, namespace: string): ServiceReference {
  const [, host = '', port] = /^(?:(?:svc|service|services)\/)?([a-z0-9.-]+?)\.?(?::([a-z0-9-]+))?$/i.exec(text) ?? [];
  const [name = '', targetNamespace = namespace, ...rest] = host.toLowerCase().split('.');
  const isOfCluster =
    rest.length === 0 || (rest[0] === 'svc' && ['', 'cluster.local'].includes(rest.slice(1).join('.')));
  if (!name || !targetNamespace || !isOfCluster || /^\d+$/.test(targetNamespace))
    throw new Error(
      `${JSON.stringify(text)} is not a valid Service name: use NAME or NAME.NAMESPACE, optionally with :PORT`,
    );
  return { name, namespace: targetNamespace, port };
}
