/** Removes the directories that an interrupted test or check has left. Their processes must be killed before that. */
import { rmSync } from 'node:fs';

const directories = new Set<string>();

function removeAll(): void {
  // A process that was just killed can still create files for a moment.
  for (const directory of directories) rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
}

/** Returns the directory, which must contain no mounts. Its owner may remove it earlier. */
export function removeAtExit(directory: string): string {
  if (directories.size === 0) process.once('exit', removeAll);
  directories.add(directory);
  return directory;
}
