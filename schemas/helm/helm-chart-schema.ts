/** The OpenAPI schema of a HelmChart's spec. No pattern admits a leading dash or a local path. */
const text = (description: string, maxLength: number, pattern?: string) => ({
  description,
  type: 'string',
  maxLength,
  ...(pattern && { pattern }),
});
const flag = (description: string) => ({ description, type: 'boolean' });

const LABEL = '[a-z0-9]([-a-z0-9]*[a-z0-9])?';
const SUBDOMAIN = `^${LABEL}(\\.${LABEL})*$`;
/** A host and a path, without credentials. */
const LOCATION = '[^/?#@\\s]+(/[^#\\s]*)?';
const RELEASE_NAME_MAX = 53;

const objectName = (description: string) => text(description, 253, SUBDOMAIN);
const namespace = (description: string) => text(description, 63, `^${LABEL}$`);
export const releaseName = (description: string) => text(description, RELEASE_NAME_MAX, SUBDOMAIN);

const secretReference = (description: string) => ({
  description,
  type: 'object',
  required: ['name'],
  properties: { name: objectName("A Secret in the HelmChart's namespace.") },
});

const immutable = (field: string) => ({
  rule: `(has(self.${field}) ? self.${field} : '') == (has(oldSelf.${field}) ? oldSelf.${field} : '')`,
  message: `${field} is immutable; create another HelmChart for another release`,
});

const IS_OCI = "(has(self.chart) && self.chart.startsWith('oci://'))";
const DOWNLOAD_FIELDS = ['version', 'authSecret', 'repoCA', 'insecureSkipTLSVerify'];

const rules = [
  { rule: 'has(self.chart) != has(self.chartContent)', message: 'exactly one of chart and chartContent must be set' },
  {
    rule: "has(self.repo) == (has(self.chart) && !self.chart.contains('://'))",
    message: 'a chart name needs repo, and an oci:// reference, a URL or chartContent must not have one',
  },
  {
    rule: `has(self.chart) || !(${DOWNLOAD_FIELDS.map((field) => `has(self.${field})`).join(' || ')})`,
    message: `${DOWNLOAD_FIELDS.join(', ')} do not apply to chartContent`,
  },
  {
    rule: `!has(self.version) || !has(self.chart) || has(self.repo) || ${IS_OCI}`,
    message: 'version does not apply to the URL of an archive',
  },
  {
    rule: `${IS_OCI} || !(has(self.dockerRegistrySecret) || (has(self.plainHTTP) && self.plainHTTP))`,
    message: 'dockerRegistrySecret and plainHTTP apply only to oci:// charts',
  },
  {
    rule: '!(has(self.authSecret) && has(self.dockerRegistrySecret))',
    message: 'only one of authSecret and dockerRegistrySecret may be set',
  },
  immutable('releaseName'),
  immutable('targetNamespace'),
];

const source = {
  chart: text(
    'The name of a chart in repo, an oci:// reference, or the HTTP(S) URL of an archive. Local paths are not allowed.',
    2_048,
    `^([A-Za-z0-9][-A-Za-z0-9_.]*|(oci|https?)://${LOCATION})$`,
  ),
  repo: text('The URL of a chart repository, without credentials.', 2_048, `^https?://${LOCATION}$`),
  version: text(
    'A version or a range. It is resolved at each installation and upgrade, and defaults to the latest stable version.',
    128,
    '^[0-9A-Za-z^~<>=*][-0-9A-Za-z^~<>=*!|,.+_ ]*$',
  ),
  chartContent: { description: 'A chart archive (.tgz) in base64.', type: 'string', minLength: 1 },
  digest: text('The SHA-256 that the chart archive must have, as sha256:HEX.', 71, '^sha256:[0-9a-f]{64}$'),
  authSecret: secretReference('Credentials for the repository or registry, in the keys username and password.'),
  dockerRegistrySecret: secretReference('Credentials for the registry, in the key .dockerconfigjson.'),
  repoCA: text('The CA certificates of the repository or registry, in PEM.', 262_144),
  insecureSkipTLSVerify: flag('Whether any certificate of the repository or registry is accepted.'),
  plainHTTP: flag('Whether the registry is reached without TLS.'),
};

const values = {
  valuesContent: { description: 'Values in YAML.', type: 'string' },
  values: {
    description: 'Values that override valuesContent.',
    type: 'object',
    'x-kubernetes-preserve-unknown-fields': true,
  },
  valuesSecrets: {
    description: 'Secrets with values in YAML, which override values and each other in order.',
    type: 'array',
    maxItems: 16,
    items: {
      type: 'object',
      required: ['name'],
      properties: {
        name: objectName("A Secret in the HelmChart's namespace."),
        keys: {
          description: 'The keys to read, in order. Defaults to values.yaml.',
          type: 'array',
          minItems: 1,
          maxItems: 16,
          items: { type: 'string', maxLength: 253 },
        },
        ignoreUpdates: flag('Whether a change of the Secret waits for the next upgrade instead of causing one.'),
      },
    },
  },
};

export const helmChartSpecSchema = {
  type: 'object',
  required: ['serviceAccountName'],
  'x-kubernetes-validations': rules,
  properties: {
    serviceAccountName: objectName("The service account, in the HelmChart's namespace, as which Helm runs."),
    ...source,
    ...values,
    releaseName: releaseName("The name of the release. Defaults to the HelmChart's name."),
    targetNamespace: namespace("The namespace of the release. Defaults to the HelmChart's namespace."),
    createNamespace: flag('Whether the first installation creates targetNamespace.'),
    dependsOn: {
      description: 'HelmCharts that must be Ready before this one is installed or upgraded.',
      type: 'array',
      maxItems: 32,
      items: {
        type: 'object',
        required: ['name'],
        properties: {
          name: objectName('The name of a HelmChart.'),
          namespace: namespace("Defaults to this HelmChart's namespace."),
        },
      },
    },
    suspend: flag('Whether installations, upgrades and the uninstallation are postponed.'),
    timeout: {
      ...text('How long Helm waits for each hook and for the resources. Defaults to 5m.', 32, '^([0-9]+[hms])+$'),
      'x-kubernetes-validations': [
        { rule: "duration(self) >= duration('1s') && duration(self) <= duration('1h')", message: 'must be 1s to 1h' },
      ],
    },
    wait: flag('Whether the release counts as deployed only once its resources are ready. Defaults to true.'),
    forceConflicts: flag('Whether Helm overwrites fields that another manager has changed. Defaults to true.'),
    takeOwnership: flag('Whether Helm adopts existing objects that do not belong to the release.'),
    skipCRDs: flag("Whether the chart's crds directory is ignored instead of applied before each upgrade."),
    deletionPolicy: {
      description: 'Whether deleting the HelmChart uninstalls the release. Defaults to Keep.',
      type: 'string',
      enum: ['Keep', 'Uninstall'],
    },
  },
};

export const helmChartRules = [
  {
    rule: `has(self.spec.releaseName) || self.metadata.name.size() <= ${RELEASE_NAME_MAX}`,
    message: `a release name has at most ${RELEASE_NAME_MAX} characters; shorten the name or set spec.releaseName`,
  },
];
