/** Sets up xterm for output that is not trusted. */
import { FitAddon } from '@xterm/addon-fit';
import { type ITheme, Terminal } from '@xterm/xterm';
import { tokenColor } from '../../ui/theme.js';
import '@xterm/xterm/css/xterm.css';

const SCROLLBACK_LINES = 5_000;
/** Operating system commands that a container may not use: hyperlinks, whose text can lie, and clipboard access. */
const BLOCKED_COMMANDS = [8, 52];

export const terminalTheme = (): ITheme => ({
  background: tokenColor('--surface'),
  foreground: tokenColor('--text'),
  cursor: tokenColor('--accent'),
  cursorAccent: tokenColor('--surface'),
  selectionBackground: tokenColor('--border-strong'),
});

/** The terminal follows the size of `element` until `dispose` is called. */
export function createTerminal(element: HTMLElement): { terminal: Terminal; dispose: () => void } {
  const terminal = new Terminal({
    fontFamily: getComputedStyle(element).getPropertyValue('--font-mono'),
    fontSize: 12,
    lineHeight: 1.2,
    minimumContrastRatio: 4.6,
    scrollback: SCROLLBACK_LINES,
    theme: terminalTheme(),
  });
  for (const command of BLOCKED_COMMANDS) terminal.parser.registerOscHandler(command, () => true);
  // For the keys that return false, the browser does what it usually does.
  terminal.attachCustomKeyEventHandler(({ key, shiftKey, ctrlKey }) => {
    if (key === 'Tab') return !shiftKey && !terminal.options.disableStdin;
    return !(ctrlKey && key === 'c' && terminal.hasSelection());
  });
  const fit = new FitAddon();
  terminal.loadAddon(fit);
  terminal.open(element);
  // The next Ctrl+C interrupts again.
  terminal.element?.addEventListener('copy', () => terminal.clearSelection());
  const resize = (): void => {
    if (element.clientHeight > 0) fit.fit();
  };
  const observer = new ResizeObserver(resize);
  observer.observe(element);
  resize();
  return {
    terminal,
    dispose() {
      observer.disconnect();
      terminal.dispose();
    },
  };
}
