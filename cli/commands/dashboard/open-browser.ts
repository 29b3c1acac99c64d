/** Opens a login link in the user's browser. */
import { startProgram } from '../../../runtime/programs/start-program.js';
import type { Progress } from '../../../server/process/progress.js';

/** Without a graphical session, xdg-open would start a text browser, which cannot run the dashboard. */
function browserCommand(): string | undefined {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY } = process.env;
  if (BROWSER) return BROWSER;
  if (process.platform === 'darwin') return 'open';
  return DISPLAY || WAYLAND_DISPLAY ? 'xdg-open' : undefined;
}

export function openBrowser(link: string, progress: Progress): void {
  const { port } = new URL(link);
  const explain = (): void =>
    progress.print(
      `Open this link in a browser. From another machine, first run: ssh -L ${port}:127.0.0.1:${port} HOST`,
    );
  const command = browserCommand();
  if (command === undefined) return explain();
  startProgram(command, [link], { stdio: ['ignore', 'ignore', 'ignore'], detached: true })
    .once('error', explain)
    .unref();
}
