/** The names of the CPU architectures that packages are built for. */
import type { Cpu } from './packaged-node.js';

export interface Architecture {
  readonly cpu: Cpu;
  /** Also used by container images. */
  readonly debian: string;
  readonly rpm: string;
}

const architectures: readonly Architecture[] = [
  { cpu: 'x64', debian: 'amd64', rpm: 'x86_64' },
  { cpu: 'arm64', debian: 'arm64', rpm: 'aarch64' },
];

/** Accepts any of an architecture's names. Throws on an unsupported one. */
export function findArchitecture(name: string): Architecture {
  const found = architectures.find((names) => Object.values(names).includes(name));
  if (found === undefined) throw new Error(`cannot build packages for ${name}: only amd64 and arm64 are supported`);
  return found;
}
