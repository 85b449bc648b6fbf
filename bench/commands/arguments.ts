import { InvalidArgumentError } from 'commander'

export function number(min: number, max: number): (text: string) => number {
  return (text: string): number => {
    const value = Number(text)
    if (!Number.isFinite(value) || value < min || value > max) {
      throw new InvalidArgumentError(`a number from ${min} to ${max}`)
    }
    return value
  }
}

export function integer(min: number, max: number): (text: string) => number {
  return (text: string): number => {
    if (!/^\d+$/.test(text)) throw new InvalidArgumentError(`an integer from ${min} to ${max}`)
    return number(min, max)(text)
  }
}
