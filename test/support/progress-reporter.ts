import type { Reporter, TestModule, TestSpecification } from 'vitest/node'

const EVERY_MS = 15_000

/** Prints a line of progress now and then, because the `minimal` reporter prints only failures. */
export default class ProgressReporter implements Reporter {
  #total = 0
  #done = 0
  #failed = 0
  #timer: NodeJS.Timeout | undefined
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
    const reasons = new Set([...module.children.allTests('skipped')].flatMap((test) => test.result().note ?? []))
    for (const reason of reasons) process.stdout.write(`skipped in ${module.relativeModuleId}: ${reason}\n`)
  }

  onTestRunEnd(): void {
    clearInterval(this.#timer)
  }
}
