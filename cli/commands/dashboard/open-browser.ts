/** Opens a login link in the user's browser. The link is never an argument, because other local users can read those. */
import { startProgram } from '../../../runtime/programs/start-program.js';
import type { Progress } from '../../../server/process/progress.js';
import { serveLinkRedirect } from './link-redirect.js';

/** Without a graphical session, xdg-open would start a text browser, which cannot run the dashboard. */
function browserCommand(): string | undefined {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY } = process.env;
  if (BROWSER) return BROWSER;
  return DISPLAY || WAYLAND_DISPLAY ? 'xdg-open' : undefined;
}

/** With sudo, the browser may be the one that the calling user already runs. */
function browserUids(): number[] {
  const { SUDO_UID } = process.env;
  return [process.geteuid!(), ...(SUDO_UID ? [Number(SUDO_UID)] : [])];
}

async function openOnLinux(command: string, link: string, onFailure: () => void): Promise<void> {
  const redirect = await serveLinkRedirect(link, browserUids());
  const fail = (): void => {
    redirect.close();
    onFailure();
  };
  startProgram(command, [redirect.url], { stdio: ['ignore', 'ignore', 'ignore'], detached: true })
    .once('error', fail)
    .once('exit', (code) => code === 0 || fail())
    .unref();
}

function openOnMac(link: string, onFailure: () => void): void {
  const child = startProgram('osascript', [], { stdio: ['pipe', 'ignore', 'ignore'] });
  child.once('error', onFailure).once('exit', (code) => code === 0 || onFailure());
  child.stdin.on('error', () => {}).end(`open location ${JSON.stringify(link)}\n`);
}

export function openBrowser(link: string, progress: Progress): void {
  const { port } = new URL(link);
  const explain = (): void =>
    progress.print(
      `Open this link in a browser. From another machine, first run: ssh -L ${port}:127.0.0.1:${port} HOST`,
    );
  const command = browserCommand();
  if (process.platform === 'linux' && command !== undefined) openOnLinux(command, link, explain).catch(explain);
  // Only the default browser takes a link from a script.
  else if (process.platform === 'darwin' && !process.env['BROWSER']) openOnMac(link, explain);
  else explain();
}
