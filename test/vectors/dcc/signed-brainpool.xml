<?xml version='1.0' encoding='UTF-8'?>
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
      <dcc:uniqueIdentifier>CLN-2026-S-brainpool</dcc:uniqueIdentifier>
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
<ds:Signature xmlns:ds="http://www.w3.org/2000/09/xmldsig#"><ds:SignedInfo><ds:CanonicalizationMethod Algorithm="http://www.w3.org/2006/12/xml-c14n11"/><ds:SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#ecdsa-sha256"/><ds:Reference URI=""><ds:Transforms><ds:Transform Algorithm="http://www.w3.org/2000/09/xmldsig#enveloped-signature"/><ds:Transform Algorithm="http://www.w3.org/2006/12/xml-c14n11"/></ds:Transforms><ds:DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/><ds:DigestValue>awNXroxnd+3ESDFR2dSCt/6g6UG/5Zt/SDrEP5nqaq4=</ds:DigestValue></ds:Reference></ds:SignedInfo><ds:SignatureValue>KIpQHS9M2iq728coAmB/bPUcqXzuDHfEv9gC//o27Wlbnj2AiE8moPG4argkAX8z/sn1ioTSOH6XqBJkXvchgw==</ds:SignatureValue><ds:KeyInfo><ds:X509Data><ds:X509Certificate>MIIBjjCCATSgAwIBAgIBKjAKBggqhkjOPQQDAjBQMQswCQYDVQQGEwJERTEsMCoG
A1UECgwjQ2FsaWJyYXRpb24gTGFib3JhdG9yeSBvZiB0aGUgTm9ydGgxEzARBgNV
BAMMCkRDQyBzaWduZXIwHhcNMjYwMTAxMDAwMDAwWhcNNDYwMTAxMDAwMDAwWjBQ
MQswCQYDVQQGEwJERTEsMCoGA1UECgwjQ2FsaWJyYXRpb24gTGFib3JhdG9yeSBv
ZiB0aGUgTm9ydGgxEzARBgNVBAMMCkRDQyBzaWduZXIwWjAUBgcqhkjOPQIBBgkr
JAMDAggBAQcDQgAEnXWDNNRdQ2hBaSEMyNXwALYGOgD5b4OL3LNRJ9Or7balrMtH
f9KGcaC7wzaC9T16aw5XQQMNftzNYNfhVA3VrzAKBggqhkjOPQQDAgNIADBFAiAR
F8ZnlZ5NXfVMVkRbZOdDN7JVbTltdK+zjUutTEa05AIhAIhoANSWIcbQn6pn9reY
eTEy4fWM8POsD39XXYs4t+gm
</ds:X509Certificate></ds:X509Data></ds:KeyInfo></ds:Signature></dcc:digitalCalibrationCertificate>