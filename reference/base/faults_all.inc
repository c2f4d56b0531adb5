// Every fault and variant: ATREST_FAULT(Id, name, kind, place, requirements, what, why), see
// fault.h. An area is a file.
#include "reference/base/faults_cache.inc"
#include "reference/base/faults_cipher.inc"
#include "reference/base/faults_cluster.inc"
#include "reference/base/faults_config.inc"
#include "reference/base/faults_crash.inc"
#include "reference/base/faults_delivery.inc"
#include "reference/base/faults_errors.inc"
#include "reference/base/faults_key.inc"
#include "reference/base/faults_nonce.inc"
#include "reference/base/faults_recovery.inc"
#include "reference/base/faults_sealing.inc"
#include "reference/base/faults_variants.inc"
