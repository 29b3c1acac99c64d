/** This machine's kind, as Debian and container images call it: packages are made for it alone, since npm has installed its Node. */
const names: Readonly<Record<string, string>> = { x64: 'amd64', arm64: 'arm64' };

/** Throws one line for others. */
export function debianArchitecture(): string {
  const name = names[process.arch];
  if (name === undefined) throw new Error(`packages are made on amd64 and arm64, and this is ${process.arch}`);
  return name;
}
