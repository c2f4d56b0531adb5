# Library protobuf's reading of the same records and messages: for tests alone, of the records here
# and in reference/store.
function(wire_proto_library name)
  protobuf_generate_cpp(sources headers ${ARGN})
  add_library(${name} STATIC ${sources} ${headers})
  target_compile_options(${name} PRIVATE -w)
  target_include_directories(${name} SYSTEM PUBLIC ${CMAKE_BINARY_DIR})
  target_link_libraries(${name} PUBLIC protobuf::libprotobuf)
endfunction()

if(ATREST_TESTS)
  wire_proto_library(store_records_proto store_records.proto)
  wire_proto_library(stan_messages_proto stan_messages.proto)
endif()

atrest_library(reference_wire
  SOURCES
    json_text.cc
    msg_proto.cc
    nats_frame.cc
    nats_parser.cc
    nats_server_parser.cc
    nats_subject.cc
    nats_writer.cc
    permissions.cc
    proto.cc
    stan_protocol.cc
    subject_mapping.cc
  TESTS
    nats_frame_test.cc
    nats_parser_test.cc
    nats_server_parser_test.cc
    nats_subject_test.cc
    nats_writer_test.cc
    proto_library_test.cc
    proto_test.cc
    stan_library_test.cc
    stan_protocol_test.cc
    subject_mapping_test.cc
  DEPS reference_base
  TEST_DEPS store_records_proto stan_messages_proto
  LABELS codec)

atrest_fuzzer(reference_wire_fuzz
  SOURCES proto_fuzz.cc
  DEPS reference_wire
  LABELS codec)

atrest_fuzzer(reference_wire_nats_fuzz
  SOURCES nats_parser_fuzz.cc
  DEPS reference_wire
  LABELS codec)

atrest_fuzzer(reference_wire_nats_server_fuzz
  SOURCES nats_server_parser_fuzz.cc
  DEPS reference_wire
  LABELS codec)
