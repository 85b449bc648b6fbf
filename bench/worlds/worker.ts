import { parentPort } from 'node:worker_threads'
import { runSeed } from './run-world.ts'
import { runSurveyWorld } from './survey-run.ts'
import { SURVEY_WORLDS, type SurveyWorld } from './survey-worlds.ts'

/** Runs one seed of one world. */
export interface Job {
  readonly world: string
  readonly seed: number
  /** Present for survey worlds. */
  readonly surveys?: { readonly monthly: boolean }
}

parentPort?.on('message', async ({ world, seed, surveys }: Job) => {
  if (surveys === undefined) parentPort?.postMessage(runSeed(world, seed))
  else parentPort?.postMessage(await runSurveyWorld(SURVEY_WORLDS[world] as SurveyWorld, seed, surveys.monthly))
})
