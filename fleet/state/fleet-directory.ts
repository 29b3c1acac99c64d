/** Reads and writes `/etc/troupe`, which holds this machine's cluster configuration and secrets. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import type { ProxyVariables } from '../../bus/dial/proxy.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import type { MachineRecord } from '../../schemas/fleet/machine-record.js';
import { type Fleet, parseFleetFile, fleetSecretFiles } from '../../schemas/fleet/machines.js';
import { type FleetSettings, isFleetSettings } from '../../schemas/fleet/settings.js';
import { commandLine } from '../../server/process/command-line.js';
import { type AuditFiles, auditFiles, parseAuditFiles, splitAuditFiles } from './audit-files.js';
import { readFleetFileSettings } from '../../migrations/readers/fleet/state/fleet-file-settings.js';

export class FleetDirectory {
  readonly directory: string;

  constructor(readonly file: string) {
    this.directory = path.dirname(path.resolve(file));
  }

  get exists(): boolean {
    return existsSync(this.file);
  }

  /** Throws one line with the cause and the fix. */
  read(): Fleet {
    if (!this.exists)
      throw new Error(
        `this machine is not part of a cluster: create one with \`${commandLine('init')}\`, or join one with \`${commandLine('join', ['TOKEN'])}\``,
      );
    try {
      return parseFleetFile(readFileSync(this.file, 'utf8'));
    } catch (error) {
      throw new Error(`failed to read ${this.file}: ${(error as Error).message}`);
    }
  }

  /** The file is world-readable, because it contains no secrets. */
  write(fleet: Fleet): void {
    ensureDirectory(this.directory, 0o755);
    writeFileAtomicSync(this.file, `${JSON.stringify(fleet, undefined, 2)}\n`, 0o644);
  }

  /** Path of the admin kubeconfig, which exists on control-plane nodes. */
  get kubeconfig(): string {
    return path.join(this.directory, 'admin.kubeconfig');
  }

  path(name: keyof typeof fleetSecretFiles): string {
    return path.join(this.directory, fleetSecretFiles[name]);
  }

  secret(name: keyof typeof fleetSecretFiles): string {
    return readFileSync(this.path(name), 'utf8').trim();
  }

  writeSecret(name: keyof typeof fleetSecretFiles, text: string): void {
    ensureDirectory(path.dirname(this.path(name)), 0o700);
    writeFileAtomicSync(this.path(name), `${text.trim()}\n`, 0o600);
  }

  readAudit(): AuditFiles {
    const names = Object.values(auditFiles).filter((name) => existsSync(path.join(this.directory, name)));
    return Object.fromEntries(names.map((name) => [name, readFileSync(path.join(this.directory, name), 'utf8')]));
  }

  writeAudit(files: AuditFiles = {}): void {
    for (const name of Object.values(auditFiles)) {
      const text = files[name];
      if (text !== undefined) writeFileAtomicSync(path.join(this.directory, name), text, 0o600);
      else rmSync(path.join(this.directory, name), { force: true });
    }
  }

  readSettings(): FleetSettings {
    const audit = parseAuditFiles(this.readAudit());
    const stored = existsSync(this.#settings) ? this.#storedSettings() : readFleetFileSettings(this.read());
    return { ...stored, flags: { ...stored.flags, ...audit.flags }, files: { ...stored.files, ...audit.files } };
  }

  /** The revision is written last, so an interrupted change is fetched again. */
  writeSettings(settings: FleetSettings): void {
    const { audit, rest } = splitAuditFiles(settings);
    this.writeAudit(audit);
    writeFileAtomicSync(this.#settings, `${JSON.stringify({ ...settings, ...rest }, undefined, 2)}\n`, 0o600);
  }

  #storedSettings(): FleetSettings {
    const text = readFileSync(this.#settings, 'utf8');
    try {
      const settings: unknown = JSON.parse(text);
      if (isFleetSettings(settings)) return settings;
    } catch {
      // The parser's message would quote the file, which contains keys.
    }
    throw new Error(`${this.#settings} is damaged: copy it from a control-plane node, or restore a backup`);
  }

  get #settings(): string {
    return path.join(this.directory, 'settings.json');
  }

  /** The proxy with which this worker joined. A service does not inherit the environment of that command. */
  readProxy(): ProxyVariables | undefined {
    if (!existsSync(this.#proxy)) return undefined;
    try {
      const { httpsProxy, noProxy = '' } = JSON.parse(readFileSync(this.#proxy, 'utf8'));
      if (typeof httpsProxy === 'string' && typeof noProxy === 'string') return { httpsProxy, noProxy };
    } catch {
      // The parser's message would quote the file, which may contain a password.
    }
    throw new Error(`${this.#proxy} is damaged: it must contain {"httpsProxy": "http://HOST:PORT", "noProxy": ""}`);
  }

  writeProxy(proxy: ProxyVariables | undefined): void {
    if (proxy) writeFileAtomicSync(this.#proxy, `${JSON.stringify(proxy, undefined, 2)}\n`, 0o600);
    else rmSync(this.#proxy, { force: true });
  }

  get #proxy(): string {
    return path.join(this.directory, 'proxy.json');
  }

  /** The machine records as last read from the store. Servers need them before the store is available. */
  readMachines(): readonly MachineRecord[] {
    return JSON.parse(readFileSync(this.#machines, 'utf8'));
  }

  writeMachines(machines: readonly MachineRecord[]): void {
    writeFileAtomicSync(this.#machines, `${JSON.stringify(machines, undefined, 2)}\n`, 0o600);
  }

  /**
   * Set after `restore` and `store recover`: this node's list of control-plane nodes overrides the cluster's records.
   */
  get isAuthoritative(): boolean {
    return existsSync(this.#authoritativeMarker);
  }

  set isAuthoritative(value: boolean) {
    if (value) writeFileAtomicSync(this.#authoritativeMarker, '', 0o600);
    else rmSync(this.#authoritativeMarker, { force: true });
  }

  get #authoritativeMarker(): string {
    return path.join(this.directory, 'machines-decided');
  }

  get #machines(): string {
    return path.join(this.directory, 'machines.json');
  }
}
