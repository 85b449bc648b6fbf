/** Made by scripts/codegen.mjs: SHA-256 of the code of each built-in contract. */
export const CODE_HASHES: Readonly<Record<string, string>> = {
  'fuel@1.0.0': '8f11b6a4b2ab177053cd21caf118c6c9e9035559ab1fb750dd33c8e56272ac7f',
  'governance@2.2.0': 'ece7826dedd0ca8697d1f28b955db05ce414fb65dc927683c66ed42d39f67783',
  'identity@2.0.0': 'fe733a4fd195e79090950c51ed27fe36f3a4787f05fa5d4c99f8d413e9e75a42',
  'logbook@2.0.0': '18467100487d19434d790bd63b1508182ab37352b0228644534b6fe7a8d4a745',
  'measuring@1.0.0': '80a1ff6ad382d3ebee572a41c9825556181f82c7f93da111dd2ea53582819c39',
  'pki@2.0.0': 'f7c1d148b4587e401c3552ab23f6d09f800835c68b2765ad5996525523251197',
  'privacy@1.0.0': 'e5b067d3f8c340e3e336b516395270bc4c1036fdd9c1909814988a1c5b228bd7',
}
