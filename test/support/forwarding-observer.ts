import { until } from './in-process.ts'
import { LONG_VALIDITY, RealNetwork } from './real-network.ts'
import type { RealNode } from './real-node.ts'

/** Starts four voters, and returns an admitted observer that has not started. */
export async function admittedObserver(): Promise<RealNode> {
  const network = await RealNetwork.start(4, LONG_VALIDITY)
  const observer = await network.addObserver()
  await network.admit(observer)
  return observer
}

/** Starts an observer, unless it already runs and forwards to these addresses. */
export async function launch(observer: RealNode, forwardTo: readonly string[]) {
  if (observer.isRunning && String(forwardTo) === String(observer.config().observer?.forwardTo)) return observer.parts
  await observer.stop()
  return observer.configure({ observer: { forwardTo } }).start()
}

/** Like `launch`, but waits until the observer has caught up. */
export async function caughtUp(observer: RealNode, forwardTo: readonly string[]) {
  const node = await launch(observer, forwardTo)
  await until(() => node.replica.status().observer?.lagMs === 0, 'the observer keeps up')
  return node
}
