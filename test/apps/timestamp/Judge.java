import org.bouncycastle.asn1.tsp.ArchiveTimeStampSequence;
import org.bouncycastle.cms.jcajce.JcaSimpleSignerInfoVerifierBuilder;
import org.bouncycastle.operator.bc.BcDigestCalculatorProvider;
import org.bouncycastle.tsp.ers.ERSArchiveTimeStamp;
import org.bouncycastle.tsp.ers.ERSByteData;
import org.bouncycastle.tsp.ers.ERSEvidenceRecord;

/** Reads lines with a file and its evidence record in base64, and prints the verdict of Bouncy Castle on each. */
void main() {
  new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
    var words = line.split(" ", -1);
    try {
      validate(Base64.getDecoder().decode(words[0]), Base64.getDecoder().decode(words[1]));
      IO.println("valid");
    } catch (Exception error) {
      IO.println(error.toString().replace('\n', ' '));
    }
  });
}

void validate(byte[] file, byte[] bytes) throws Exception {
  var digests = new BcDigestCalculatorProvider();
  var record = new ERSEvidenceRecord(bytes, digests);
  record.validatePresent(new ERSByteData(file), new Date());
  // The caller has to ask for the check of each signature, and of each change of the hash function.
  var chains = record.toASN1Structure().getArchiveTimeStampSequence().getArchiveTimeStampChains();
  for (int i = 0; i < chains.length; i++) {
    for (var it : chains[i].getArchiveTimestamps()) {
      var stamp = new ERSArchiveTimeStamp(it, digests);
      stamp.validate(new JcaSimpleSignerInfoVerifierBuilder().build(stamp.getSigningCertificate()));
    }
    if (i == 0) continue;
    var first = new ERSArchiveTimeStamp(chains[i].getArchiveTimestamps()[0], digests);
    var digest = digests.get(first.getDigestAlgorithmIdentifier());
    digest.getOutputStream().write(new ArchiveTimeStampSequence(Arrays.copyOf(chains, i)).getEncoded("DER"));
    first.validatePresent(false, new ERSByteData(file).getHash(digest, digest.getDigest()), new Date());
  }
}
