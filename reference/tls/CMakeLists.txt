atrest_library(reference_tls
  SOURCES chain.cc context.cc names.cc pem.cc rsa_signature.cc session.cc settings.cc
  DEPS reference_base atrest::botan)
atrest_fuzzer(reference_tls_fuzz
  SOURCES certificate_fuzz.cc
  DEPS reference_tls
  LABELS codec)
