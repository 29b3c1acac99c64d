/** Validation of a Service's ports. */
import type { FieldError } from '../../errors.js';
import { duplicate, forbidden, notSupported, pushInvalid, required } from '../../meta/field-errors.js';
import { dns1123Label, portName, portNumber, qualifiedName } from '../../meta/names.js';
import type { ServicePort, ServiceSpec } from './service-spec.js';

const PROTOCOLS = ['SCTP', 'TCP', 'UDP'];

/** `value` is required and must be one of `supported`. */
export function oneOf(
  errors: FieldError[],
  path: string,
  value: string | undefined,
  supported: readonly string[],
): void {
  if (!value) errors.push(required(path));
  else if (!supported.includes(value)) errors.push(notSupported(path, value, supported));
}

function checkPort(
  errors: FieldError[],
  port: ServicePort,
  needsName: boolean,
  names: Set<string>,
  path: string,
): void {
  const { name = '', targetPort = 0, appProtocol } = port;
  if (name === '') {
    if (needsName) errors.push(required(`${path}.name`));
  } else {
    pushInvalid(errors, `${path}.name`, name, dns1123Label(name));
    if (names.has(name)) errors.push(duplicate(`${path}.name`, name));
    names.add(name);
  }
  pushInvalid(errors, `${path}.port`, port.port, portNumber(port.port));
  oneOf(errors, `${path}.protocol`, port.protocol, PROTOCOLS);
  const messages = typeof targetPort === 'string' ? portName(targetPort) : portNumber(targetPort);
  pushInvalid(errors, `${path}.targetPort`, targetPort, messages);
  if (appProtocol !== undefined) pushInvalid(errors, `${path}.appProtocol`, appProtocol, qualifiedName(appProtocol));
}

export function checkServicePorts(errors: FieldError[], { ports = [] }: ServiceSpec): void {
  const names = new Set<string>();
  for (const [i, port] of ports.entries()) checkPort(errors, port, ports.length > 1, names, `spec.ports[${i}]`);
}

/** A port may serve several protocols, but each only once. */
export function checkRepeatedPorts(errors: FieldError[], { type, ports = [] }: ServiceSpec): void {
  if (type === 'ClusterIP') {
    for (const [i, { nodePort }] of ports.entries()) {
      const reason = "may not be used when `type` is 'ClusterIP'";
      if (nodePort) errors.push(forbidden(`spec.ports[${i}].nodePort`, reason));
    }
  }
  const seen = new Set<string>();
  const isRepeated = (key: string) => seen.size === seen.add(key).size;
  for (const [i, { protocol, nodePort }] of ports.entries()) {
    if (nodePort && isRepeated(`${protocol} node ${nodePort}`)) {
      errors.push(duplicate(`spec.ports[${i}].nodePort`, nodePort));
    }
  }
  for (const [i, { protocol, port }] of ports.entries()) {
    if (isRepeated(`${protocol} ${port}`)) errors.push(duplicate(`spec.ports[${i}]`, { protocol, port }));
  }
}
