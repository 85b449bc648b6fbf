import module jdk.httpserver;
import org.bouncycastle.asn1.*;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.*;
import org.bouncycastle.cert.*;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.cms.*;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.DigestCalculatorProvider;
import org.bouncycastle.operator.jcajce.*;
import org.bouncycastle.tsp.*;
import org.bouncycastle.util.CollectionStore;

/*
 * Serves time stamps and signed containers from Bouncy Castle on loopback, until its standard input closes.
 *
 * A URL has the form /CHAIN/ACTION?OPTIONS. CHAIN lists key algorithms from the root down, such as EC,ML-DSA-44.
 * Chains that start alike share those certificates. bouncy-castle.ts describes the actions and options.
 */

record Holder(Holder issuer, X500Name name, String algorithm, KeyPair keys, X509CertificateHolder certificate) {}

final long DAY_MS = 86_400_000;
final Map<String, Holder> holders = new HashMap<>();
String origin;
long serial;

void main() throws Exception {
  Security.addProvider(new BouncyCastleProvider());
  var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
  origin = "http://127.0.0.1:" + server.getAddress().getPort();
  server.createContext("/", exchange -> {
    var status = 200;
    byte[] body;
    try {
      body = answer(exchange);
    } catch (Exception error) {
      status = 500;
      body = error.toString().getBytes();
    }
    exchange.getResponseHeaders().set("connection", "close");
    exchange.sendResponseHeaders(status, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  });
  server.start();
  IO.println(origin);
  System.in.readAllBytes();
  server.stop(0);
}

byte[] answer(HttpExchange exchange) throws Exception {
  var path = exchange.getRequestURI().getPath().split("/");
  var options = new HashMap<String, String>();
  for (var pair : Objects.toString(exchange.getRequestURI().getQuery(), "").split("&")) {
    if (!pair.isEmpty()) options.put(pair.split("=")[0], pair.split("=")[1]);
  }
  var body = exchange.getRequestBody().readAllBytes();
  var chain = path[1];
  return switch (path[2]) {
    case "ca" -> holder(chain, "ca").certificate.getEncoded();
    case "crl" -> list(holder(chain, "ca"), options);
    case "tsa" -> stamp(holder(chain, "tsa"), body, options);
    default -> sign(holder(chain, options.getOrDefault("role", "laboratory")), body, options);
  };
}

Holder holder(String chain, String role) throws Exception {
  var id = chain + " " + role;
  if (holders.containsKey(id)) return holders.get(id);
  var cut = chain.lastIndexOf(',');
  var issuer = cut < 0 ? null : holder(chain.substring(0, cut), "ca");
  var algorithm = chain.substring(cut + 1);
  var generator = KeyPairGenerator.getInstance(algorithm, "BC");
  if (algorithm.equals("EC")) generator.initialize(256);
  var keys = generator.generateKeyPair();
  var name = new X500Name("CN=" + role + " " + ++serial);
  var builder = new JcaX509v3CertificateBuilder(
      issuer == null ? name : issuer.name, BigInteger.valueOf(serial), day(-1), day(365), name, keys.getPublic());
  var usage = role.equals("ca") ? KeyUsage.keyCertSign | KeyUsage.cRLSign : KeyUsage.digitalSignature;
  if (role.equals("encrypter")) usage |= KeyUsage.keyEncipherment;
  builder.addExtension(Extension.keyUsage, true, new KeyUsage(usage));
  builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(role.equals("ca")));
  if (role.equals("tsa")) {
    builder.addExtension(Extension.extendedKeyUsage, true, new ExtendedKeyUsage(KeyPurposeId.id_kp_timeStamping));
  }
  if (issuer != null) {
    var url = new GeneralName(GeneralName.uniformResourceIdentifier, origin + "/" + chain.substring(0, cut) + "/crl");
    var point = new DistributionPoint(new DistributionPointName(new GeneralNames(url)), null, null);
    builder.addExtension(Extension.cRLDistributionPoints, false, new CRLDistPoint(new DistributionPoint[] {point}));
  }
  var signer = signer(issuer == null ? new Holder(null, name, algorithm, keys, null) : issuer, Map.of());
  holders.put(id, new Holder(issuer, name, algorithm, keys, builder.build(signer)));
  return holders.get(id);
}

Date day(int number) {
  return new Date(System.currentTimeMillis() + number * DAY_MS);
}

ContentSigner signer(Holder holder, Map<String, String> options) throws Exception {
  var name = Map.of("EC", "SHA256withECDSA", "RSA", "SHA256withRSA").getOrDefault(holder.algorithm, holder.algorithm);
  var real = new JcaContentSignerBuilder(name).setProvider("BC").build(holder.keys.getPrivate());
  var id = options.getOrDefault("label", real.getAlgorithmIdentifier().getAlgorithm().getId());
  var parameters = options.containsKey("parameters") ? DERNull.INSTANCE : real.getAlgorithmIdentifier().getParameters();
  return new ContentSigner() {
    public AlgorithmIdentifier getAlgorithmIdentifier() {
      return new AlgorithmIdentifier(new ASN1ObjectIdentifier(id), parameters);
    }

    public OutputStream getOutputStream() {
      return real.getOutputStream();
    }

    public byte[] getSignature() {
      return real.getSignature();
    }
  };
}

DigestCalculatorProvider digests() throws Exception {
  return new JcaDigestCalculatorProviderBuilder().setProvider("BC").build();
}

SignerInfoGenerator signerInfo(Holder holder, Map<String, String> options) throws Exception {
  var builder = new SignerInfoGeneratorBuilder(digests(), it -> it).setDirectSignature(options.containsKey("direct"));
  if (options.containsKey("digest")) {
    var bits = options.containsKey("bits") ? new ASN1Integer(Long.parseLong(options.get("bits"))) : null;
    builder.setContentDigest(new AlgorithmIdentifier(NISTObjectIdentifiers.hashAlgs.branch(options.get("digest")), bits));
  }
  return builder.build(signer(holder, options), holder.certificate);
}

/** Leaves out the root, as most signers do. */
CollectionStore<X509CertificateHolder> chainOf(Holder holder) {
  var chain = new ArrayList<X509CertificateHolder>();
  for (var it = holder; it.issuer != null; it = it.issuer) chain.add(it.certificate);
  return new CollectionStore<>(chain);
}

byte[] list(Holder issuer, Map<String, String> options) throws Exception {
  var builder = new X509v2CRLBuilder(issuer.name, day(0)).setNextUpdate(day(7));
  for (var it : holders.values()) {
    if (options.containsKey("revoke") && it.issuer == issuer) {
      builder.addCRLEntry(it.certificate.getSerialNumber(), day(-1), CRLReason.keyCompromise);
    }
  }
  return builder.build(signer(issuer, options)).getEncoded();
}

byte[] stamp(Holder holder, byte[] request, Map<String, String> options) throws Exception {
  var sha256 = digests().get(new AlgorithmIdentifier(NISTObjectIdentifiers.id_sha256));
  var tokens = new TimeStampTokenGenerator(signerInfo(holder, options), sha256, new ASN1ObjectIdentifier("2.999.1"));
  tokens.addCertificates(chainOf(holder));
  var responses = new TimeStampResponseGenerator(tokens, TSPAlgorithms.ALLOWED);
  return responses.generateGrantedResponse(new TimeStampRequest(request), BigInteger.valueOf(++serial), day(0)).getEncoded();
}

byte[] sign(Holder holder, byte[] content, Map<String, String> options) throws Exception {
  var generator = new CMSSignedDataGenerator();
  generator.addSignerInfoGenerator(signerInfo(holder, options));
  generator.addCertificates(chainOf(holder));
  return generator.generate(new CMSProcessableByteArray(content), true).getEncoded("DER");
}
