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
      <dcc:uniqueIdentifier>CLN-2026-S-rsa</dcc:uniqueIdentifier>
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
<ds:Signature xmlns:ds="http://www.w3.org/2000/09/xmldsig#"><ds:SignedInfo><ds:CanonicalizationMethod Algorithm="http://www.w3.org/2006/12/xml-c14n11"/><ds:SignatureMethod Algorithm="http://www.w3.org/2001/04/xmldsig-more#rsa-sha256"/><ds:Reference URI=""><ds:Transforms><ds:Transform Algorithm="http://www.w3.org/2000/09/xmldsig#enveloped-signature"/><ds:Transform Algorithm="http://www.w3.org/2006/12/xml-c14n11"/></ds:Transforms><ds:DigestMethod Algorithm="http://www.w3.org/2001/04/xmlenc#sha256"/><ds:DigestValue>hVJwHHc/DhNuUGqs7N8Y3WhUKnn2PkUIVb3Dyoap9qs=</ds:DigestValue></ds:Reference></ds:SignedInfo><ds:SignatureValue>L06QOPdKh1A5rqX74kQI0CGQMXcC+2S4Vs+34B5mHWja1svd1Wh7AdhTk0POPAQkbbcna5AQmFmOk44iVMqHi+E73t+EKMCF+GwvajBEtMIX7Vfzq4vYVROXQXAVTopogb7HA/fwLm5qA1dP4jIbSToaovjNWS8nEQlV8mKApuY7j3otIYCcawd8YokRB4UlcCuwfJWWWyvDQwZ7nqn5tBlAXQIpOLExecrxW5DpwyMEfLnZewF8/kSE0eOkEiCh2HyE8Ss93iXP5cG9vaIun0nhoXPQtjYD30seXhrBC6vKbBlnAWJ9VaiABnK/sebRORzEejmWrW59uHS0ozrXBA==</ds:SignatureValue><ds:KeyInfo><ds:X509Data><ds:X509Certificate>MIIDGTCCAgGgAwIBAgIBKjANBgkqhkiG9w0BAQsFADBQMQswCQYDVQQGEwJERTEs
MCoGA1UECgwjQ2FsaWJyYXRpb24gTGFib3JhdG9yeSBvZiB0aGUgTm9ydGgxEzAR
BgNVBAMMCkRDQyBzaWduZXIwHhcNMjYwMTAxMDAwMDAwWhcNNDYwMTAxMDAwMDAw
WjBQMQswCQYDVQQGEwJERTEsMCoGA1UECgwjQ2FsaWJyYXRpb24gTGFib3JhdG9y
eSBvZiB0aGUgTm9ydGgxEzARBgNVBAMMCkRDQyBzaWduZXIwggEiMA0GCSqGSIb3
DQEBAQUAA4IBDwAwggEKAoIBAQCtkB3HJ3FLyjtWKDmh9QiRT6byAnbxrovoP24l
fsNvQjb1T8DIEZ4UBs47kuHJbJQkvaWTMxR123F7wW/H147NhcRgQ56Hd4zOo1D1
mS3Ay6UYUNkV99nO3mqOt77IOHKU2BoT38ZkPJ1XA50pU3VaE33KRLbcUTKVTRXL
yOMVywzkCZI2cMQc5134IWkKhxiD5Ha6RiCyoxNv66tJYFVXhY4ZoetZe5Turokz
ZxIjncoAIzhPFLtkNN40mR0cfpvFlLV1mkVIg4qdfNvo1OsIy6cGbkd8hr7jK5lb
pSSSvDHpn5yIgWSkE7J0t3ESLYNAwAWcXhsgCA/lkn7U+p1HAgMBAAEwDQYJKoZI
hvcNAQELBQADggEBAIHQhIO5/x0nY+uwyfIzCTZv+yj915c/4pN9/dtBG6Ufks4d
0TnMuK7wuUXQcTXBTyZQRDB1OnDFpMyMHKML1yBiMcT4w2uEtZEWK3zlU56Y/Ser
YP5L0BtzlUMXrVXPhqyjGC37R0aHER6pwIKQh+qFWtT0U/WoVcrX69TwG3KdpPfk
0yGDGSyjg3zTdq0ouaMxF7yaP0S4f0gSAfem2Qp66hZ2/CKUwqbadLd1MYUbZlf3
fqVvzixjgRVkJfIvFm1mtC5KiveUaBFqDboFq+o4guAqZOdVkMv62Oug7LGLyVGt
Nz/424YI+5Ro6Wu3pi6z+CeAvNGRqrqUDXhvOlQ=
</ds:X509Certificate></ds:X509Data></ds:KeyInfo></ds:Signature></dcc:digitalCalibrationCertificate>