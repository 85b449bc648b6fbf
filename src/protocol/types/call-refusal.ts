/**
 * Returns whether a refusal is of a call's arguments, method or role, so that a new deadline would not help. A vote can
 * change those rules, so it proves nothing about an earlier attempt.
 */
export const isCallRefusal = ({ code }: { readonly code: string }): boolean =>
  /^(runtime\/|identity\/not-authorized$)/.test(code)
