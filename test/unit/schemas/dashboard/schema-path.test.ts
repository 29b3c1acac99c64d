import test from 'ava';
import { pathAtEnd } from '../../../../schemas/dashboard/schema-path.js';

test('the path at the cursor follows the indentation, with lists indented or not', (t) => {
  const cases = {
    'kind: Pod\nsp': '',
    'spec:\n  # note\n\n  rep': 'spec',
    'spec:\n  containers:\n  - name: a\n    im': 'spec containers -',
    'spec:\n  containers:\n    - name: a\n      env:\n        - ': 'spec containers - env -',
    'spec:\n  containers:\n  - ports:\n    - name: a\n  - na': 'spec containers -',
    'spec:\n  containers:\n  - name: a\n  restartPolicy: ': 'spec',
  };
  for (const [text, path] of Object.entries(cases)) t.is(pathAtEnd(text).join(' '), path, text);
});
