/** Saves what the log viewer's searches find, beyond the lines that the viewer holds. */
import { stripEscapes } from '../../../schemas/dashboard/styled-text.js';
import { gapCauses } from '../../../schemas/logs/log-run.js';
import { type SearchItem, searchLimits } from '../../../schemas/logs/log-search.js';
import { requestText, withQuery } from '../../api/request.js';
import { plural, visibleText } from '../../ui/text.js';
import { toast } from '../../ui/toast.js';

/** The browser reads the file after the click has returned. */
const REVOKE_MS = 60_000;

/** Lines and gaps begin with their time, and notes sort before them. */
function format(item: SearchItem): string | undefined {
  if (item.kind === 'NodeFailure') return `# No complete reply from node ${item.node}: ${item.message}`;
  if (item.kind === 'Summary')
    return item.isTruncated ? '# Older lines were left out. `troupe logs` can save all.' : undefined;
  const origin = `[${item.pod} ${item.container}${item.attempt > 0 ? `#${item.attempt}` : ''}]`;
  if (item.kind === 'Line') return `${item.time} ${origin} ${stripEscapes(item.text.replace(/\r$/, ''))}`;
  return `${item.until} ${origin} # Lines since ${item.since} are missing: ${gapCauses[item.reason] ?? item.reason}`;
}

/** The file has no control characters, so it is safe to print in a terminal. Throws ApiError. */
export async function downloadLogs(paths: readonly string[], name: string): Promise<void> {
  const tail = Math.floor(searchLimits.tailMax / paths.length);
  const found: SearchItem[][] = [];
  for (const path of paths) {
    const lines = (await requestText(withQuery(path, { tail }))).split('\n').slice(0, -1).filter(Boolean);
    const received = lines.map((line) => JSON.parse(line) as SearchItem);
    if (received.at(-1)?.kind !== 'Summary') throw new Error('The response was cut off. Try again.');
    found.push(received);
  }
  const items = found.flat();
  const timeOf = (item: SearchItem): string =>
    item.kind === 'Line' ? item.time : item.kind === 'Gap' ? item.until : '';
  items.sort((a, b) => (timeOf(a) < timeOf(b) ? -1 : timeOf(a) > timeOf(b) ? 1 : 0));
  const text = items.flatMap((item) => format(item) ?? []).map((line) => `${visibleText(line)}\n`);
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob(text, { type: 'text/plain' }));
  link.download = `${name.replace(/[^\w.-]/g, '-')}.log`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), REVOKE_MS);
  const isPartial = items.some((item) => item.kind === 'Summary' && (item.isTruncated || item.failedNodes > 0));
  const count = plural(items.filter(({ kind }) => kind === 'Line').length, 'line');
  toast(`Saved ${count}${isPartial ? '. The top of the file says what is missing' : ''}`);
}
