/** Shortens the command reference: a flag with the same description in several commands is described in the first. */

/** A flag with the further lines of its description. */
const FLAG = /^ {2}-.*\n(?: {3}.*\n)*/gm;
const WIDTH_MAX = 100;

/** Returns a command's section. `owners` has the flags of the sections before it, and gains the new ones. */
export function sectionOf(command: string, help: string, owners: Map<string, string>): string {
  const shared: { owner: string; names: string }[] = [];
  const omitShared = (flag: string): string => {
    const key = flag.replace(/\s+/g, ' ');
    const owner = owners.get(key);
    if (owner === undefined) owners.set(key, command);
    else if (!flag.startsWith('  -h,')) shared.push({ owner, names: flag.trim().split(/ {2}|\n/)[0]! });
    return owner === undefined ? flag : '';
  };
  const parts = help
    .trimEnd()
    .split('\n\n')
    .map((part) => (/^.*options:\n/i.test(part) ? `${part}\n`.replace(FLAG, omitShared).trimEnd() : part))
    .filter((part) => !/^.*options:$/i.test(part));
  const links = [...Map.groupBy(shared, ({ owner }) => owner)].map(([owner, flags]) =>
    wrap(
      `- As in [${owner}](#${owner.replaceAll(' ', '-')}):`,
      flags.map(({ names }) => `\`${names}\``),
    ),
  );
  return `\n## ${command}\n\n\`\`\`\n${parts.join('\n\n')}\n\`\`\`\n${links.length > 0 ? `\n${links.join('\n')}\n` : ''}`;
}

function wrap(start: string, items: readonly string[]): string {
  const lines = [start];
  for (const item of items) {
    if (`${lines.at(-1)} ${item},`.length > WIDTH_MAX) lines.push(' ');
    lines.push(`${lines.pop()} ${item},`);
  }
  return lines.join('\n').slice(0, -1);
}
