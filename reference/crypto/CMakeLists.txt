atrest_library(reference_crypto
  SOURCES aead.cc base64.cc cipher.cc envelope.cc envelope_faults.cc key_faults.cc nkey.cc nonce.cc
          secret.cc
  DEPS reference_base atrest::botan
  TESTS cipher_test.cc envelope_test.cc envelope_vectors_test.cc nonce_test.cc secret_test.cc
  TEST_DEPS nlohmann_json::nlohmann_json
  LABELS codec)
atrest_fuzzer(reference_crypto_fuzz
  SOURCES envelope_fuzz.cc
  DEPS reference_crypto
  LABELS codec)
atrest_fuzzer(reference_crypto_nkey_fuzz
  SOURCES nkey_fuzz.cc
  DEPS reference_crypto
  LABELS codec)
