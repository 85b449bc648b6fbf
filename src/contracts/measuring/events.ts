/** Events of the contract, with their descriptions. */
export const events = {
  'measuring/proposed': 'A software version was proposed: algorithm, hashes, certificate, organization.',
  'measuring/vote': 'An authority approved a version, citing the hashes it examined.',
  'measuring/approved': 'A version is fully approved.',
  'measuring/withdrawn': 'A version was withdrawn and cannot be used for new measurements.',
  'measuring/registered': 'A measuring system was registered. This is the first event of its log.',
  'measuring/retired': 'A measuring system was retired.',
  'measuring/measured':
    'A result: software, version, hashes of the raw data and finding, verdict, origin of the raw data, findings on its instrument, attesters and device values of a program, and log counter.',
  'measuring/version-refused':
    'Raw data was submitted under a version that is not allowed: reason, organization and log counter.',
  'measuring/calibrated':
    "Device values were set: the old and new values, the instrument's first counter that they apply to, who set them and why, and log counter.",
}
