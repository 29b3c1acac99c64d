/** `troupe monitoring export`: the rules and dashboards, for a Prometheus or Grafana that Troupe does not run. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { alertRules } from '../../../features/monitoring/host/alert-rules.js';
import { dashboards } from '../../../features/monitoring/host/dashboards.js';
import { yamlText } from '../../../schemas/openapi/yaml-text.js';
import { stdout } from '../../../server/process/terminal.js';

export function exportMonitoring(directory: string): void {
  const files = [
    ['troupe-rules.yaml', yamlText(alertRules())] as const,
    ...dashboards().map((board) => [`${board.uid}.json`, `${JSON.stringify(board, null, 2)}\n`] as const),
  ];
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of files) {
    writeFileSync(path.join(directory, name), text);
    stdout.line(path.join(directory, name));
  }
}
