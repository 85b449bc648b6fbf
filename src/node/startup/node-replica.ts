import type { Replica } from '../../replica/index.ts'
import { nodeStatus, type StatusModules } from '../api/index.ts'
import type { NodeReplica } from '../interface.ts'

/**
 * Returns the replica as programs see it: the same object, except that `status` returns the status of the whole node.
 */
export function nodeReplica(modules: StatusModules & { readonly replica: Replica }): NodeReplica & Replica {
  const status = () => nodeStatus(modules)
  return new Proxy(modules.replica, {
    get(replica, name) {
      if (name === 'status') return status
      const member: unknown = Reflect.get(replica, name)
      // Bind methods to the real object, because private fields cannot be accessed through a proxy.
      return typeof member === 'function' && !Object.hasOwn(replica, name) ? member.bind(replica) : member
    },
  }) as NodeReplica & Replica
}
