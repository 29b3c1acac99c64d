/** The values of `--runtime`. Pure. */

/** `containerd` is an instance that Troupe runs. A socket is that of a CRI runtime which somebody else runs. */
export type CriRuntimeName = 'containerd' | `unix://${string}`;
export type RuntimeName = 'docker' | 'simulated' | CriRuntimeName;

/** The limit of a socket's path in Linux. */
const SOCKET_BYTES_MAX = 107;

export const isCriRuntime = (name: string | undefined): name is CriRuntimeName =>
  name === 'containerd' || name?.startsWith('unix://') === true;

export const socketOf = (name: `unix://${string}`): string => name.slice('unix://'.length);

export const runsContainers = (name: string | undefined): boolean => name === 'docker' || isCriRuntime(name);

/** Returns undefined if the text is invalid. A socket's path goes into a systemd unit, so its characters are limited. */
export function parseRuntimeName(text: string): RuntimeName | undefined {
  if (text === 'docker' || text === 'simulated' || text === 'containerd') return text;
  const socket = text.replace(/^unix:\/\//, '');
  return /^\/[\w./@+-]+$/.test(socket) && socket.length <= SOCKET_BYTES_MAX ? `unix://${socket}` : undefined;
}

/** The runtime's name in a sentence. */
export function describeRuntime(name: 'docker' | CriRuntimeName): string {
  if (name === 'docker') return 'Docker';
  return name === 'containerd' ? name : `the runtime at ${name}`;
}
