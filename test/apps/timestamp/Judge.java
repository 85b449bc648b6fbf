import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import org.bouncycastle.asn1.tsp.ArchiveTimeStampSequence;
import org.bouncycastle.cms.jcajce.JcaSimpleSignerInfoVerifierBuilder;
import org.bouncycastle.operator.bc.BcDigestCalculatorProvider;
import org.bouncycastle.tsp.ers.ERSArchiveTimeStamp;
import org.bouncycastle.tsp.ers.ERSByteData;
import org.bouncycastle.tsp.ers.ERSEvidenceRecord;

/** Reads lines with a file and its evidence record in base64, and prints the verdict of Bouncy Castle on each. */
class Judge {
  public static void main(String[] args) {
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
      var words = line.split(" ", -1);
      try {
        validate(Base64.getDecoder().decode(words[0]), Base64.getDecoder().decode(words[1]));
        System.out.println("valid");
      } catch (Exception error) {
        System.out.println(error.toString().replace('\n', ' '));
      }
    });
  }

  static void validate(byte[] file, byte[] bytes) throws Exception {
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
}
