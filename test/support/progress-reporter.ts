import type { Reporter, TestModule, TestSpecification } from 'vitest/node'

const EVERY_MS = 15_000
/** Files and tests that take longer are named, so that they can be shortened or moved to the campaigns. */
const LONG_FILE_MS = 60_000
const LONG_TEST_MS = 30_000

/** Prints a line of progress now and then, because the `minimal` reporter prints only failures. */
export default class ProgressReporter implements Reporter {
  #total = 0
  #done = 0
  #failed = 0
  #timer: NodeJS.Timeout | undefined
  readonly #reasons = new Set<string>()
  /** In the order in which they started. */
  readonly #running = new Set<string>()

  onTestRunStart(files: readonly TestSpecification[]): void {
    const startMs = performance.now()
    this.#total = files.length
    this.#timer = setInterval(() => {
      const seconds = Math.round((performance.now() - startMs) / 1_000)
      const [oldest] = this.#running
      const running = oldest === undefined ? '' : `; running ${oldest}`
      process.stdout.write(`${seconds} s: ${this.#done} of ${this.#total} files, ${this.#failed} failed${running}\n`)
    }, EVERY_MS).unref()
  }

  onTestModuleStart(module: TestModule): void {
    this.#running.add(module.relativeModuleId)
  }

  onTestModuleEnd(module: TestModule): void {
    this.#running.delete(module.relativeModuleId)
    this.#done += 1
    if (module.state() === 'failed') this.#failed += 1
    const { duration } = module.diagnostic()
    if (duration > LONG_FILE_MS)
      process.stdout.write(`${module.relativeModuleId} took ${Math.round(duration / 1_000)} s\n`)
    for (const test of module.children.allTests()) {
      const testMs = test.diagnostic()?.duration ?? 0
      if (testMs > LONG_TEST_MS) process.stdout.write(`  ${Math.round(testMs / 1_000)} s: ${test.fullName}\n`)
    }
  }

  /** Passes on why tests are skipped, once per reason. */
  onUserConsoleLog({ content }: { readonly content: string }): void {
    for (const line of content.split('\n')) {
      if (!/^skipped|not installed/.test(line) || this.#reasons.has(line)) continue
      this.#reasons.add(line)
      process.stdout.write(`${line}\n`)
    }
  }

  onTestRunEnd(): void {
    clearInterval(this.#timer)
  }
}
