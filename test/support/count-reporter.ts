import type { Reporter, TestModule } from 'vitest/node'

/** Files whose tests skip for lack of a feature of the machine, which nobody can install: IPv6, and mounts. */
const MAY_SKIP = /test\/(cli\/doctor|node\/disk-full)\.test\.ts$/

/** Prints one plain line of counts at the end of a test run. With ETALON_NO_SKIPS, a skipped test counts as failed. */
export default class CountReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    const count = { passed: 0, failed: unhandledErrors.length, skipped: 0 }
    for (const module of modules) {
      let tests = 0
      for (const test of module.children.allTests()) {
        tests += 1
        const { state } = test.result()
        if (state === 'skipped' && process.env.ETALON_NO_SKIPS === '1' && !MAY_SKIP.test(module.moduleId)) {
          process.stderr.write(`skipped, although ETALON_NO_SKIPS is set: ${test.fullName}\n`)
          process.exitCode = 1
          count.failed += 1
        } else if (state === 'passed' || state === 'failed' || state === 'skipped') count[state] += 1
      }
      if (module.state() === 'failed' && (tests === 0 || module.errors().length > 0)) count.failed += 1
    }
    const skipped = count.skipped > 0 ? `, ${count.skipped} skipped` : ''
    process.on('exit', () => process.stdout.write(`\n${count.passed} passed, ${count.failed} failed${skipped}\n`))
  }
}
