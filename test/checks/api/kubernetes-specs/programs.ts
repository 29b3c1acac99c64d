/** The Go programs that run Kubernetes' specs. */
import { type GoProgram } from '../../../harness/programs/build-go-program.js';
import { goModuleVersion } from '../../../harness/programs/go-modules.js';

export const KUBERNETES = 'k8s.io/kubernetes';

const version = goModuleVersion(KUBERNETES);

export const E2E_TEST: GoProgram = {
  module: KUBERNETES,
  directory: 'test/e2e',
  isTest: true,
  variables: {
    'k8s.io/component-base/version.gitVersion': version,
    'k8s.io/component-base/version.gitMajor': '1',
    'k8s.io/component-base/version.gitMinor': version.split('.')[1]!,
  },
};
/** Built as a dependency of Kubernetes, because its version must be the one in e2e.test. */
export const GINKGO: GoProgram = { module: KUBERNETES, directory: '../../github.com/onsi/ginkgo/v2/ginkgo' };
export const AGNHOST: GoProgram = { module: KUBERNETES, directory: 'test/images/agnhost' };
/** The spec passes the flags of this version. */
export const SAMPLE_API_SERVER: GoProgram = { module: 'k8s.io/sample-apiserver@v0.29.2' };
