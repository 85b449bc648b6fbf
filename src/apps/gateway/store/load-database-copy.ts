/** Loads the code that copies archives to and from PostgreSQL. Gateways that use a folder never need its driver. */
export const loadDatabaseCopy = (): Promise<typeof import('./postgres/copy.ts')> => import('./postgres/copy.ts')
