/** `troupe helm`, with a script in place of Helm and a local server in place of its download site. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { splitArguments } from '../../../cli/commands/helm/split-arguments.js';
import { findHelm } from '../../../features/helm/runner/find-helm.js';
import { newDataDirectory, runTroupe } from '../../harness/cluster/troupe-process.js';

/** Without a pinned checksum, so that the site's own archive can be installed. */
const UNPINNED_ARCH = 's390x';
const scriptOf = (version: string) =>
  `#!/bin/sh\n[ "$1" = version ] && echo ${version} && exit\nprintf '%s\\n' "$KUBECONFIG" "$PWD" "$@"\nexit 7\n`;
const hasSystemHelm = 'path' in (await findHelm(undefined, { TROUPE_HELM_DIR: '/nonexistent' }));

/** A home without Helm, and a site whose `archive` and `checksum` a test may replace. */
async function setUp(t: ExecutionContext, arch = UNPINNED_ARCH) {
  const platform = `linux-${arch}`;
  const home = newDataDirectory();
  const pack = (version: string) => {
    mkdirSync(path.join(home, platform), { recursive: true });
    writeFileSync(path.join(home, platform, 'helm'), scriptOf(version), { mode: 0o755 });
    writeFileSync(path.join(home, platform, 'LICENSE'), 'licence');
    const archive = execFileSync('tar', ['-cz', '-C', home, platform]);
    const checksum = `${createHash('sha256').update(archive).digest('hex')}  helm.tar.gz\n`;
    return { checksum, archive: (response: ServerResponse): unknown => response.end(archive) };
  };
  const site = { ...pack('v4.2.0'), requests: 0 };
  const server = createServer(({ url }, response) => {
    site.requests++;
    if (url!.endsWith('.sha256sum')) response.end(site.checksum);
    else site.archive(response);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => {
    server.close();
    rmSync(home, { recursive: true });
  });
  const installed = path.join(home, 'installed');
  const mirror = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const pretend = path.join(home, 'pretend.cjs');
  writeFileSync(pretend, `Object.defineProperty(process, 'arch', { value: '${arch}' });`);
  const env = {
    PATH: home,
    KUBECONFIG: '',
    TROUPE_HELM_DIR: installed,
    TROUPE_HELM_MIRROR: mirror,
    NODE_OPTIONS: `--require ${pretend}`,
  };
  const helm = (...args: readonly string[]): Promise<{ code?: number; stdout: string; stderr: string }> =>
    runTroupe(['helm', ...args], { env }).catch((error) => error);
  writeFileSync(path.join(home, 'admin.kubeconfig'), '');
  return { home, platform, installed, site, pack, helm };
}

const withoutHelm = hasSystemHelm ? test.skip : test;
const why = hasSystemHelm ? " (skipped: Troupe's Helm is installed on this machine)" : '';

withoutHelm(`a missing Helm is downloaded only with consent, and then runs against the cluster${why}`, async (t) => {
  const { home, installed, site, helm } = await setUp(t);
  t.regex((await helm('list', '--data', home)).stderr, /^troupe: Helm is not installed: run `.*helm --fetch`/);
  t.is(site.requests, 0);
  const args = ['install', 'a b', './chart', '--set', 'a=$(id)', '-v'];
  const { code, stdout } = await helm('--yes', '--data', home, ...args);
  t.deepEqual(stdout.trimEnd().split('\n'), [path.join(home, 'admin.kubeconfig'), process.cwd(), ...args]);
  t.is(code, 7);
  t.deepEqual(readdirSync(installed).toSorted(), ['LICENSE', 'helm']);
});

test('a download that is altered, cut off, missing or of another version installs nothing', async (t) => {
  const { installed, site, pack, helm } = await setUp(t);
  const good = { ...site };
  const cutOff = (response: ServerResponse) =>
    response.writeHead(200, { 'content-length': 999 }).write('abc', () => response.destroy());
  for (const [fault, error] of [
    [{ checksum: '0'.repeat(64) }, /but its checksum file specifies 0{64}; nothing was installed$/],
    [{ checksum: '<html>Log in</html>' }, /is not a checksum file$/],
    [{ archive: cutOff }, /closed before the end of the file$/],
    [{ archive: (response: ServerResponse) => response.writeHead(404).end() }, /responded with 404 Not Found$/],
    [pack('v3.19.0'), /is Helm v3\.19\.0, but Troupe needs Helm 4$/],
  ] as const) {
    Object.assign(site, good, fault);
    const { code, stderr } = await helm('--fetch');
    t.is(code, 1);
    t.regex(stderr.trimEnd(), error);
    t.deepEqual(existsSync(installed) ? readdirSync(installed) : [], []);
  }
});

test('where a checksum is pinned, a site that replaces both the archive and its checksum file is refused', async (t) => {
  const { installed, helm } = await setUp(t, 'arm64');
  t.regex((await helm('--fetch')).stderr, /but Troupe has pinned [0-9a-f]{64}; nothing was installed\n$/);
  t.false(existsSync(installed));
});

test('without a cluster, troupe helm stops instead of using ~/.kube/config', async (t) => {
  const { home, platform, helm } = await setUp(t);
  const own = ['--helm', path.join(home, platform, 'helm'), '--data', path.join(home, 'none')];
  t.regex((await helm(...own, 'uninstall', 'shop')).stderr, /kubeconfig .*none\/admin\.kubeconfig not found/);
  t.regex((await helm(...own, 'template', 'shop')).stdout, /^\/.*none\/admin\.kubeconfig\n/);
});

test("flags after Helm's command belong to Helm, except --data", (t) => {
  t.deepEqual(splitArguments(['--yes', 'diff', '--yes', '--data=x', '--', '--data', 'y']), {
    yes: true,
    data: 'x',
    args: ['diff', '--yes', '--', '--data', 'y'],
  });
});
