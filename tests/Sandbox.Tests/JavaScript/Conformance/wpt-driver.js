/** LLRT's copy has turned some helpers into modules, whose default export installs them. */
const toScript = text => /^export default function/m.test(text)
  ? `${text.replace(/^export default /m, ';(').replace(/;\s*$/, '')}\n)(globalThis)`
  : text.replace(/^export default /m, '');

// An app that runs one file of the web-platform-tests and returns its results.
export const handler = ({ scripts, test, resources }) => new Promise(resolve => {
  Object.assign(globalThis, {
    location: { search: '', pathname: '/test.any.js' },
    GLOBAL: { isWindow: () => false, isWorker: () => false, isShadowRealm: () => false },
    fetch: async name => new Response(resources[name]),
    subsetTest: (define, ...args) => define(...args),
    subsetTestByKey: (_, define, ...args) => define(...args),
    createBuffer: (type, length) => new globalThis[type](length),
    async garbageCollect() {},
    report(tests, harness) {
      const failed = tests.filter(({ status }) => status !== 0);
      const failures = [...failed, ...harness.status === 0 ? [] : [harness]]
        .map(({ name, message }) => JSON.stringify(`${name}: ${message}`).slice(0, 300).toWellFormed());
      resolve({ passed: tests.length - failed.length, failures });
    },
  });
  // The clock is virtual, so this fires only when a subtest waits for nothing.
  setTimeout(() => globalThis.timeout(), 3_600_000);
  const start = 'setup({ explicit_timeout: true, output: false }); add_completion_callback(report)';
  // Only a directive at the very start takes effect.
  const mode = /^["']use strict/m.test(test) ? '"use strict"' : '';
  // oxlint-disable-next-line no-eval -- the tests are classic scripts, which need the global scope
  const runScript = eval;
  runScript(`${toScript(scripts[0])};${start}`);
  runScript([mode, ...scripts.slice(1).map(toScript), test].join(';\n'));
});
