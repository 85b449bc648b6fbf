<?xml version="1.0" encoding="UTF-8"?>
<dcc:digitalCalibrationCertificate xmlns:dcc="https://ptb.de/dcc" xmlns:si="https://ptb.de/si" schemaVersion="3.3.0">
  <dcc:administrativeData>
    <dcc:dccSoftware>
      <dcc:software>
        <dcc:name><dcc:content lang="en">Written for this project</dcc:content></dcc:name>
        <dcc:release>1.0</dcc:release>
      </dcc:software>
    </dcc:dccSoftware>
    <dcc:coreData>
      <dcc:countryCodeISO3166_1>DE</dcc:countryCodeISO3166_1>
      <dcc:usedLangCodeISO639_1>en</dcc:usedLangCodeISO639_1>
      <dcc:mandatoryLangCodeISO639_1>en</dcc:mandatoryLangCodeISO639_1>
      <dcc:uniqueIdentifier>CLN-2026-S-xades</dcc:uniqueIdentifier>
      <dcc:beginPerformanceDate>2026-03-04</dcc:beginPerformanceDate>
      <dcc:endPerformanceDate>2026-03-05</dcc:endPerformanceDate>
      <dcc:performanceLocation>laboratory</dcc:performanceLocation>
      <dcc:issueDate>2026-03-06</dcc:issueDate>
    </dcc:coreData>
    <dcc:items>
      <dcc:item>
        <dcc:name>
          <dcc:content lang="en">Thermometer</dcc:content>
          <dcc:content lang="de">Thermometer</dcc:content>
        </dcc:name>
        <dcc:manufacturer><dcc:name><dcc:content>Maker &amp; Sons</dcc:content></dcc:name></dcc:manufacturer>
        <dcc:model>T-100</dcc:model>
        <dcc:identifications>
          <dcc:identification>
            <dcc:issuer>manufacturer</dcc:issuer>
            <dcc:value>SN-4711</dcc:value>
            <dcc:name><dcc:content lang="en">Serial number</dcc:content></dcc:name>
          </dcc:identification>
          <dcc:identification>
            <dcc:issuer>calibrationLaboratory</dcc:issuer>
            <dcc:value>L-17</dcc:value>
            <dcc:name><dcc:content lang="en">Serial number</dcc:content></dcc:name>
          </dcc:identification>
        </dcc:identifications>
      </dcc:item>
    </dcc:items>
    <dcc:calibrationLaboratory>
      <dcc:contact>
        <dcc:name><dcc:content lang="en">Calibration Laboratory of the North</dcc:content></dcc:name>
        <dcc:location><dcc:city>Kiel</dcc:city><dcc:countryCode>DE</dcc:countryCode></dcc:location>
      </dcc:contact>
    </dcc:calibrationLaboratory>
    <dcc:respPersons>
      <dcc:respPerson><dcc:person><dcc:name><dcc:content>A. Person</dcc:content></dcc:name></dcc:person></dcc:respPerson>
    </dcc:respPersons>
    <dcc:customer>
      <dcc:name><dcc:content>Customer</dcc:content></dcc:name>
      <dcc:location><dcc:countryCode>DE</dcc:countryCode></dcc:location>
    </dcc:customer>
  </dcc:administrativeData>
  <dcc:measurementResults>
    <dcc:measurementResult>
      <dcc:name><dcc:content lang="en">Comparison</dcc:content></dcc:name>
      <dcc:results>
        <dcc:result>
          <dcc:name><dcc:content lang="en">Reading in the bath</dcc:content></dcc:name>
          <dcc:data>
            <dcc:quantity>
              <si:real>
                <si:value>10.05</si:value>
                <si:unit>\degreecelsius</si:unit>
                <si:measurementUncertaintyUnivariate><si:expandedMU><si:valueExpandedMU>0.02</si:valueExpandedMU><si:coverageFactor>2</si:coverageFactor><si:coverageProbability>0.95</si:coverageProbability></si:expandedMU></si:measurementUncertaintyUnivariate>
              </si:real>
            </dcc:quantity>
          </dcc:data>
        </dcc:result>
      </dcc:results>
    </dcc:measurementResult>
  </dcc:measurementResults>
<ds:Signature xmlns:ds="http://www.w3.org/2000/09/xmldsig#" Id="sig"><ds:SignedInfo><ds:CanonicalizationMethod Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#"/><ds:SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#rsa-sha256"/><ds:Reference URI=""><ds:Transforms><ds:Transform Algorithm="http://www.w3.org/2000/09/xmldsig#enveloped-signature"/><ds:Transform Algorithm="http://www.w3.org/2001/10/xml-exc-c14n#"/></ds:Transforms><ds:DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/><ds:DigestValue>jM2ADwrBPu4RGcz/s6mItx/7D9M7ND7JD+ILhEDUSZI=</ds:DigestValue></ds:Reference><ds:Reference URI="#properties" Type="http://uri.etsi.org/01903#SignedProperties"><ds:DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/><ds:DigestValue>Sm3OY03AlMNODeG2bJNZwusANn+1sP5Tjy++kjVyWLg=</ds:DigestValue></ds:Reference></ds:SignedInfo><ds:SignatureValue>hHeQPtvKr2AlGaT70ecZ4Vq+b+i1SwoiOaK1OfjvVVhwYE1okcW0CvWOcLXiy6jB
HQM0iAnxUGTexIUeBg8pzzL142oM5b/p483omIpQlRebG1iVqL01AoxAzNcfLDW9
nZD6OG4cbogcAx2P3orSTRseAtxEaGJYKVxjjqiy6RrLfd2aU75OoBsnj9TZnJ9K
n3ylyxVOFJFlnrovREWSSPE4EOHwIoHUUh8bOtua9zkkfqbyypGDQk6TiNpHp868
hkhHebnpRMXoSU/zbdqwiyWrITuuyLL/e9f/2ivJuPC8K2FDjae3sEl614kzRlSX
vzPnN4zR4bL0jmgl5fz/lA==</ds:SignatureValue><ds:KeyInfo><ds:X509Data><ds:X509Certificate>MIIDGTCCAgGgAwIBAgIBKjANBgkqhkiG9w0BAQsFADBQMQswCQYDVQQGEwJERTEs
MCoGA1UECgwjQ2FsaWJyYXRpb24gTGFib3JhdG9yeSBvZiB0aGUgTm9ydGgxEzAR
BgNVBAMMCkRDQyBzaWduZXIwHhcNMjYwMTAxMDAwMDAwWhcNNDYwMTAxMDAwMDAw
WjBQMQswCQYDVQQGEwJERTEsMCoGA1UECgwjQ2FsaWJyYXRpb24gTGFib3JhdG9y
eSBvZiB0aGUgTm9ydGgxEzARBgNVBAMMCkRDQyBzaWduZXIwggEiMA0GCSqGSIb3
DQEBAQUAA4IBDwAwggEKAoIBAQDSsOGGyJUmqrsVni8Zb9aSTZdN2lqkjWkAJOL1
C7jmdiRTpHP3Pqv1r+VLCi5T9PHBrDNIBHhkn4KvIpdu2TPPxiLktW/vKA9o37jj
ZuzRZPZDJdBBYZpAIhgOH4HxTJpMDiiOglaqaj7UGj2/pTDOroqtu/tOEBt9jwx5
XQbPdblYACo+AsElI1Zxu/zDwQUlyo4kQqPr4FwrzZ87U3M8nFej+cURqATsWSBf
6wTk58Yw/katXrF3VjoRd5IcbLQB0VJSUF9WLleL/fwDaRjUAzYBI7sghCWu+Npj
NtNgTpAWPBK7snOeD35uL/Ri9yU+oigl8s4RSwwEt+x8e8mvAgMBAAEwDQYJKoZI
hvcNAQELBQADggEBAKh3rJqlul0Q/RUO0E4hbdvzMeS0yl1fgU66KfR+dUPc9c5A
YX3tBLTZ0LolcwOSkn5LL7Nomq40NhILE0YS1Em0srtVnV7CASVQdpUaaq0eCvQR
p3wB6qGZoBFgAuPvV9lN/06otEEYKFHPkhugZ1Ykcb9Zywh6rJkvjZdzypwmw5lr
br1KC/jjoTvoJVmcfNCFH7m0FS15XEqQ5vPQGPtTkimBLClUX4cSTrg7dUb1ralP
A0QdYMSYzEalmFLc1b6nyz7uC/Uni7iXi9Cxdz35qa7JWpU1O6WL0aWfpDrBrt1X
/b8sikRo86BM87wpbNdTGMbGBbU1RzWTY3AjA0E=
</ds:X509Certificate></ds:X509Data></ds:KeyInfo><ds:Object><xades:QualifyingProperties xmlns:xades="http://uri.etsi.org/01903/v1.3.2#" Target="#sig"><xades:SignedProperties Id="properties"><xades:SignedSignatureProperties><xades:SigningTime>2026-03-06T10:00:00Z</xades:SigningTime></xades:SignedSignatureProperties></xades:SignedProperties></xades:QualifyingProperties></ds:Object></ds:Signature></dcc:digitalCalibrationCertificate>
