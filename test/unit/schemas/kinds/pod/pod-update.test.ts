import test from 'ava';
import { pod } from '../../../../../schemas/kinds/pod/pod.js';
import { aContainer, aDefaultedPod, copyOf } from './a-pod.js';

/** The errors of changing `previous` by `change`, each as `path: message`. */
function problemsOfChange(previous: any, change: (next: any) => void): string[] {
  const next = copyOf(previous);
  change(next);
  return (pod.validateUpdate?.(next, previous) ?? []).map(({ field, message }) => `${field}: ${message}`);
}

test('an update may change images and labels, lower the deadline and add tolerations', (t) => {
  const previous = aDefaultedPod({ activeDeadlineSeconds: 60, tolerations: [{ key: 'a', operator: 'Exists' }] });
  t.deepEqual(
    problemsOfChange(previous, ({ spec, metadata }) => {
      spec.containers[0].image = 'busybox:2';
      spec.activeDeadlineSeconds = 30;
      spec.tolerations.push({ key: 'b', operator: 'Exists' });
      metadata.labels = { a: 'b' };
    }),
    [],
  );
});

test('an update of an immutable field is rejected with the list of mutable fields and a diff', (t) => {
  const [problem, ...others] = problemsOfChange(aDefaultedPod({ hostname: 'a' }), ({ spec }) => {
    spec.hostname = 'b';
  });
  t.is(
    problem,
    [
      'spec: Forbidden: pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,' +
        '`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),' +
        '`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)',
      '  core.PodSpec{',
      '  \t... // 7 identical fields',
      '- \tHostname: "a",',
      '+ \tHostname: "b",',
      '  }',
      '',
    ].join('\n'),
  );
  t.is(others.length, 0);
});

test('an update cannot add containers, raise the deadline or remove tolerations', (t) => {
  const previous = aDefaultedPod({ activeDeadlineSeconds: 60, tolerations: [{ key: 'a', operator: 'Exists' }] });
  t.deepEqual(
    problemsOfChange(previous, ({ spec }) => spec.containers.push(aContainer({ name: 'd' }))),
    ['spec.containers: Forbidden: pod updates may not add or remove containers'],
  );
  t.deepEqual(
    problemsOfChange(previous, ({ spec }) => {
      spec.activeDeadlineSeconds = 90;
    }),
    ['spec.activeDeadlineSeconds: Invalid value: 90: must be less than or equal to previous value'],
  );
  t.deepEqual(
    problemsOfChange(previous, ({ spec }) => {
      spec.tolerations = [];
    }),
    ['spec.tolerations: Forbidden: existing toleration can not be modified except its tolerationSeconds'],
  );
});

test('a negative grace period may become 1 and nothing else', (t) => {
  const previous = aDefaultedPod({ terminationGracePeriodSeconds: -5 });
  const to = (seconds: number) =>
    problemsOfChange(previous, ({ spec }) => {
      spec.terminationGracePeriodSeconds = seconds;
    });
  t.is(to(1).length, 0);
  t.is(to(2).length, 1);
});

test('scheduling gates can only be removed, and a gated pod may only add to its nodeSelector', (t) => {
  const previous = aDefaultedPod({ schedulingGates: [{ name: 'a' }, { name: 'b' }], nodeSelector: { x: 'y' } });
  t.deepEqual(
    problemsOfChange(previous, ({ spec }) => {
      spec.schedulingGates = [{ name: 'a' }];
      spec.nodeSelector.zone = 'z';
    }),
    [],
  );
  t.deepEqual(
    problemsOfChange(previous, ({ spec }) => {
      spec.schedulingGates = [{ name: 'c' }];
      spec.nodeSelector = { zone: 'z' };
    }),
    [
      "spec.schedulingGates[0].name: Forbidden: only deletion is allowed, but found new scheduling gate 'c'",
      'spec.nodeSelector: Invalid value: {"zone":"z"}: only additions to spec.nodeSelector are allowed (no mutations or deletions)',
    ],
  );
});

test('update validation does not read the spec if it is the same object', (t) => {
  const previous = aDefaultedPod();
  const spec = new Proxy(previous.spec, {
    get() {
      throw new Error('looked into the spec');
    },
  });
  t.deepEqual(pod.validateUpdate?.({ ...previous, spec }, { ...previous, spec }), []);
});

test('ephemeral containers are added through their subresource and cannot be removed', (t) => {
  const rules = pod.targetRules!['ephemeralcontainers']!;
  const previous = aDefaultedPod({ ephemeralContainers: [aContainer({ name: 'd' })] });
  const next = copyOf(previous);
  next.spec.ephemeralContainers.push(aContainer({ name: 'e' }));
  next.spec.hostname = 'ignored';
  rules.prepare(next, previous);
  pod.applyDefaults(next);
  t.is(next.spec.hostname, undefined);
  t.deepEqual(rules.validate(next, previous), []);
  const removed = { ...previous, spec: { ...previous.spec, ephemeralContainers: [] } };
  t.is(
    rules.validate(removed, previous)[0]?.message,
    'Forbidden: existing ephemeral containers "d" may not be removed\n',
  );
});

test('a resize changes only cpu and memory, and cannot remove requests or change the QoS class', (t) => {
  const rules = pod.targetRules!['resize']!;
  const resources = { requests: { cpu: '100m' }, limits: { cpu: '200m' } };
  const previous = aDefaultedPod({ containers: [aContainer({ resources })] });
  const resize = (changed: object) => {
    const next = copyOf(previous);
    next.spec.containers[0].resources = changed;
    next.spec.containers[0].image = 'ignored';
    rules.prepare(next, previous);
    return { next, problems: rules.validate(next, previous).map(({ field, message }) => `${field}: ${message}`) };
  };
  const good = resize({ requests: { cpu: '150m' }, limits: { cpu: '300m' } });
  t.deepEqual(good.problems, []);
  t.is(good.next.spec.containers[0].image, 'busybox:1.36');
  t.deepEqual(resize({ limits: { cpu: '200m' } }).problems, [
    'spec.containers[0].resources.requests: Forbidden: resource requests cannot be removed',
  ]);
  t.deepEqual(resize({ ...resources, requests: { cpu: '100m', 'ephemeral-storage': '1Gi' } }).problems, [
    'spec: Forbidden: only cpu and memory resources are mutable',
  ]);
  const guaranteed = { cpu: '100m', memory: '64Mi' };
  t.deepEqual(resize({ requests: guaranteed, limits: guaranteed }).problems, [
    'spec: Invalid value: "Burstable": Pod QOS Class may not change as a result of resizing',
  ]);
});

test('a resize may change pod-level resources, but not remove them or reorder containers', (t) => {
  const rules = pod.targetRules!['resize']!;
  const previous = aDefaultedPod({
    resources: { requests: { cpu: '1' }, limits: { cpu: '2' } },
    containers: [aContainer({ name: 'a' }), aContainer({ name: 'b' })],
    initContainers: [aContainer({ name: 'first', resources: { requests: { cpu: '1' } } })],
  });
  const resize = (change: (spec: any) => void) => {
    const next = copyOf(previous);
    change(next.spec);
    rules.prepare(next, previous);
    pod.applyDefaults(next);
    const problems = rules.validate(next, previous).map(({ field, message }) => `${field}: ${message}`);
    return problems.length > 0 ? problems : next.spec;
  };
  const { resources, initContainers } = resize((spec) => {
    spec.resources = { requests: { cpu: '2' }, limits: { cpu: '3' } };
    spec.initContainers[0].resources.requests.cpu = '2';
  });
  t.deepEqual([resources.limits, initContainers[0].resources.requests], [{ cpu: '3' }, { cpu: '2' }]);
  t.deepEqual(resize((spec) => delete spec.resources).resources, resize(() => {}).resources);
  t.deepEqual(
    resize((spec) => delete spec.resources.limits),
    ['spec.resources.limits: Forbidden: pod-level resource limits cannot be removed'],
  );
  t.deepEqual(
    resize((spec) => spec.containers.reverse()),
    ['a', 'b'].map((_, i) => {
      return `spec.containers[${i}].name: Forbidden: containers may not be renamed or reordered on resize`;
    }),
  );
});

test('the result of a resize or ephemeralcontainers update must be a valid pod', (t) => {
  const resources = { requests: { cpu: '100m' }, limits: { cpu: '200m' } };
  const previous = aDefaultedPod({ containers: [aContainer({ name: 'c', resources })] });
  const problemsOf = (target: 'resize' | 'ephemeralcontainers', change: (spec: any) => void) => {
    const next = copyOf(previous);
    change(next.spec);
    const rules = pod.targetRules![target]!;
    rules.prepare(next, previous);
    pod.applyDefaults(next);
    return rules.validate(next, previous).map(({ field, message }) => `${field}: ${message}`);
  };
  const resize = (cpu: string) =>
    problemsOf('resize', ({ containers: [container] }) => {
      container.resources = { ...resources, requests: { cpu } };
    });
  t.deepEqual(resize('-100'), [
    'spec.containers[0].resources.requests[cpu]: Invalid value: "-100": must be greater than or equal to 0',
  ]);
  t.deepEqual(resize('300m'), [
    'spec.containers[0].resources.requests: Invalid value: "300m": must be less than or equal to cpu limit of 200m',
  ]);
  const debug = (name: string) =>
    problemsOf('ephemeralcontainers', (spec) => {
      spec.ephemeralContainers = [aContainer({ name })];
    });
  t.deepEqual(debug('c'), ['spec.ephemeralContainers[0].name: Duplicate value: "c"']);
  t.deepEqual(debug('d'), []);
});
