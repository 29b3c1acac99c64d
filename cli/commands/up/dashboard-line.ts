/** The dashboard's line in the output of a start. */
import { commandLine, dataFlag } from '../../../server/process/command-line.js';

/** A login link is printed only to a terminal, because other output may end up in a log. */
export async function describeDashboard(dashboardUrl: string | undefined, dataDirectory: string): Promise<string> {
  const command = `run \`${commandLine('dashboard', dataFlag(dataDirectory))}\``;
  if (dashboardUrl === undefined || !process.stderr.isTTY) return command;
  const { openStoredLinks } = await import('../../../features/dashboard/listeners/stored-links.js');
  try {
    return openStoredLinks(dataDirectory).createLink(dashboardUrl);
  } catch {
    return command; // The disk is full, for example. The cluster still starts.
  }
}
