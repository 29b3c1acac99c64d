/** Installs, upgrades and uninstalls the release of a HelmChart, and maintains its status. */
import { again, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import { HelmError } from '../helm-runner.js';
import type { View } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type HelmChart, releaseOfChart } from '../../../schemas/helm/helm-chart.js';
import { keptNote } from '../../../schemas/helm/kept-objects.js';
import { keyOf, keyOfObject, type ObjectKey } from '../../../schemas/meta/object.js';
import {
  type ChartFacts,
  decideChart,
  hashInputs,
  isReady,
  noFailures,
  retryDelayMs,
  statusAfterFailure,
  statusOfDeployed,
  statusWith,
} from './chart-decision.js';
import { delegate, hasFinalizer, setFinalizer, writeStatus } from './chart-requests.js';
import { deployChart } from './deploy-chart.js';
import { type HelmSlots, type Purpose, QUEUED_MS } from './helm-slots.js';
import type { MemberRejections } from './member-rejections.js';
import { isManagedByChart, newestFirst, ReleaseHistory } from './release-history.js';
import type { ReleaseLocks } from './release-locks.js';
import { type SecretFacts, secretsView } from './secrets-view.js';
import { assertReadable } from '../../../runtime/views/unreadable.js';

/** Returns the keys of the HelmCharts that an index of their view has under a value. */
export type FindCharts = (index: 'release' | 'secret', value: ObjectKey) => ObjectKey[];

/** Takes the place of the inputs' hash in the status of a failing uninstallation. */
const UNINSTALL = 'uninstall';
const SCHEMA_SKIPPED = "The values were not validated, because the chart's schema may refer to another file or a URL.";

const purposeOf = ({ metadata }: HelmChart): Purpose =>
  metadata.namespace === 'kube-system' ? 'clusterChart' : 'chart';

export class ChartReconciler {
  #secrets: View<SecretFacts> | undefined;

  constructor(
    private readonly context: ControllerContext,
    private readonly locks: ReleaseLocks,
    private readonly slots: HelmSlots,
    private readonly findCharts: FindCharts,
    private readonly rejections: MemberRejections,
  ) {}

  async reconcile(key: ObjectKey, charts: View<HelmChart>, client: ResourceClient): Promise<Outcome> {
    const secrets = await this.#freshSecrets();
    const chart = charts.get(key);
    if (!chart) return done;
    const facts = this.#gather(chart, charts, secrets);
    if (chart.metadata.deletionTimestamp) return this.#finalize(chart, facts, client);
    const uninstalls = chart.spec.deletionPolicy === 'Uninstall';
    if (uninstalls !== hasFinalizer(chart)) return setFinalizer(chart, uninstalls, client);
    const { namespace } = releaseOfChart(chart);
    const deployed = facts.revisions.find(({ status }) => status === 'deployed');
    const rejection = await this.rejections.find(key, namespace, deployed, client);
    const decision = decideChart(chart, { ...facts, rejection });
    if (decision.kind === 'report') {
      await writeStatus(chart, decision.status, client);
      const againMs = decision.againMs ?? rejection?.retryMs;
      return againMs ? again(againMs) : done;
    }
    const running = this.slots.tryAlone(releaseOfChart(chart), purposeOf(chart), () =>
      this.#deploy(chart, facts, client),
    );
    if (running) return running;
    if (chart.status?.failedInputs !== facts.inputs)
      await writeStatus(
        chart,
        statusWith(chart, ['Unknown', 'Queued', 'Waiting for another Helm to finish.'], facts.nowMs),
        client,
      );
    return again(QUEUED_MS);
  }

  /** Helm does not write through the controller's client, so the view could lack the revisions of the last attempt. */
  async #freshSecrets(): Promise<View<SecretFacts>> {
    const view = await this.context.views.of(secretsView);
    if (view !== this.#secrets)
      this.context.watch(view, ({ release }, key) =>
        release ? this.findCharts('release', release) : this.findCharts('secret', key),
      );
    return (this.#secrets = view);
  }

  #gather(chart: HelmChart, charts: View<HelmChart>, secrets: View<SecretFacts>): ChartFacts {
    const { namespace } = chart.metadata;
    const release = keyOf(releaseOfChart(chart).namespace, releaseOfChart(chart).name);
    assertReadable(secrets, releaseOfChart(chart).namespace);
    // Timestamps have whole seconds, so a HelmChart that has started keeps its release against one of the same age.
    const rankOf = (one: HelmChart) =>
      `${one.metadata.creationTimestamp} ${(one.status?.revision ?? one.status?.failures) ? 0 : 1} ${keyOfObject(one)}`;
    const owner = [...charts.by('release', release)].reduce((a, b) => (rankOf(a) < rankOf(b) ? a : b), chart);
    return {
      inputs: hashInputs(chart, (name) => secrets.get(keyOf(namespace, name))?.digest),
      revisions: newestFirst(Array.from(secrets.by('release', release), ({ revision }) => revision!)),
      rival: owner.metadata.uid === chart.metadata.uid ? undefined : keyOfObject(owner),
      awaited: (chart.spec.dependsOn ?? [])
        .map((dependency) => keyOf(dependency.namespace ?? namespace, dependency.name))
        .filter((key) => !isReady(charts.get(key))),
      nowMs: this.context.clock.now(),
    };
  }

  async #deploy(chart: HelmChart, { inputs, revisions, nowMs }: ChartFacts, client: ResourceClient): Promise<Outcome> {
    const { clock, events } = this.context;
    const revision = revisions.find(({ status }) => status === 'deployed')?.number;
    // A retry keeps reporting the failure.
    const isRetry = chart.status?.failedInputs === inputs;
    const started = isRetry
      ? { ...chart.status, revision }
      : statusWith(chart, ['Unknown', 'Progressing', 'Running Helm.'], nowMs, { revision, ...noFailures });
    let current = await writeStatus(chart, started, client);
    // From here on the release may match no spec, so a return to the previous spec needs an upgrade too.
    const beforeChange = async () =>
      void (current = await writeStatus(current, { ...current.status, appliedInputs: undefined }, client));
    try {
      const { isSchemaSkipped, secretName, ...result } = await this.locks.attempt(
        client,
        releaseOfChart(chart),
        await delegate(chart, client),
        (session) => deployChart(session, chart, clock, beforeChange),
      );
      const message = `Revision ${result.revision} is deployed.${keptNote(result.keptObjects)}`;
      const fields = { ...result, appliedInputs: inputs, ...noFailures };
      const { namespace } = releaseOfChart(chart);
      const rejection = await this.rejections.find(keyOfObject(chart), namespace, { secretName }, client);
      await writeStatus(current, statusOfDeployed(current, { message, rejection }, clock.now(), fields), client);
      if (isSchemaSkipped) events.record(chart, 'Warning', 'SchemaSkipped', SCHEMA_SKIPPED);
      if (result.keptObjects) events.record(chart, 'Warning', 'DataKept', keptNote(result.keptObjects).trim());
      events.record(chart, 'Normal', 'Deployed', message);
      return done;
    } catch (error) {
      return this.#fail(current, error, inputs, client);
    }
  }

  async #fail(chart: HelmChart, error: unknown, inputs: string, client: ResourceClient): Promise<Outcome> {
    if (!(error instanceof HelmError)) throw error;
    const status = statusAfterFailure(chart, error, inputs, this.context.clock.now());
    await writeStatus(chart, status, client);
    this.context.events.record(chart, 'Warning', error.reason, status.lastError ?? '');
    return again(QUEUED_MS);
  }

  async #finalize(chart: HelmChart, { revisions, rival, nowMs }: ChartFacts, client: ResourceClient): Promise<Outcome> {
    if (!hasFinalizer(chart)) return done;
    if (chart.spec.deletionPolicy !== 'Uninstall' || rival || revisions.length === 0)
      return setFinalizer(chart, false, client);
    if (chart.status?.appliedInputs === undefined && !isManagedByChart(revisions)) {
      const message = 'The release was not uninstalled, because this HelmChart has not deployed it.';
      this.context.events.record(chart, 'Warning', 'ReleaseKept', message);
      return setFinalizer(chart, false, client);
    }
    if (chart.spec.suspend) {
      await writeStatus(
        chart,
        statusWith(chart, ['Unknown', 'Suspended', 'The uninstallation waits for spec.suspend.'], nowMs),
        client,
      );
      return done;
    }
    const delayMs = retryDelayMs(chart, UNINSTALL, nowMs);
    if (delayMs > 0) return again(delayMs);
    const release = releaseOfChart(chart);
    const uninstall = async (): Promise<Outcome> => {
      try {
        await this.locks.attempt(client, release, await delegate(chart, client), async (session) => {
          await session.uninstall(release, chart.spec);
          // Helm skips a record that it cannot read, and then reports success.
          const [left] = await new ReleaseHistory(session, release).list();
          if (left)
            throw new HelmError(
              'UninstallFailed',
              `Helm left the Secret ${left.secretName}; delete it if it is damaged`,
            );
        });
      } catch (error) {
        // Deleting a namespace also deletes the service account. Waiting for it would block the deletion forever.
        if (!(error instanceof HelmError) || error.reason !== 'ServiceAccountNotFound')
          return this.#fail(chart, error, UNINSTALL, client);
        this.context.events.record(
          chart,
          'Warning',
          'ReleaseKept',
          `The release was not uninstalled: ${error.message}`,
        );
      }
      return setFinalizer(chart, false, client);
    };
    return this.slots.tryAlone(release, purposeOf(chart), uninstall) ?? again(QUEUED_MS);
  }
}
