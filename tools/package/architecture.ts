/**
 * The Debian and container image names of CPU architectures. Packages are built only for the host's architecture,
 * because they include the Node binary that npm installed.
 */
const names: Readonly<Record<string, string>> = { x64: 'amd64', arm64: 'arm64' };

/** Throws on an unsupported architecture. */
export function debianArchitecture(): string {
  const name = names[process.arch];
  if (name === undefined)
    throw new Error(`cannot build packages on ${process.arch}: only amd64 and arm64 are supported`);
  return name;
}
